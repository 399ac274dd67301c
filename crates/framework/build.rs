//! Generates Rust code from the example lab's `.i18n` file and the catalogues in `locales/`.

fn main() {
    faultscope_i18n::codegen::build();
    faultscope_i18n::locales::build();
}
