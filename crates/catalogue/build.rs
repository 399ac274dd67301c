//! Compiles the catalogues in `src` and `locales`.

fn main() {
    faultscope_i18n::codegen::build();
    faultscope_i18n::locales::build();
}
