//! Compiles the string catalogues in `locales/`.

fn main() {
    faultscope_i18n::locales::build();
}
