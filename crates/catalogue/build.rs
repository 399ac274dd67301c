//! Generates Rust code from the catalogues in `locales/`.

fn main() {
    faultscope_i18n::locales::build();
}
