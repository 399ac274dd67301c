//! Generates Rust code from the labs' localised string files.

fn main() {
    faultscope_i18n::codegen::build();
    faultscope_i18n::lab_selection::configure();
}
