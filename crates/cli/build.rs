//! Compiles the string catalogues in `locales/`, and those of the enabled extensions.

fn main() {
    faultscope_i18n::locales::build_with_extensions("../../extensions", "cli");
}
