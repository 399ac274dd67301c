//! Compiles the string catalogues in `src`.

fn main() {
    faultscope_i18n::codegen::build_public();
}
