//! Generates Rust code from the example in `src/names.i18n` and the catalogues in `locales/`.

fn main() {
    faultscope_i18n::codegen::build();
    faultscope_i18n::locales::build();
}
