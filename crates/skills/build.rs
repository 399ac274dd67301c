//! Generates Rust code from the skills' localised string files.

fn main() {
    faultscope_i18n::codegen::build();
    faultscope_i18n::lab_selection::configure();
}
