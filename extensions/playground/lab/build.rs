//! Compiles the catalogues in `src`.

fn main() {
    faultscope_i18n::codegen::build();
}
