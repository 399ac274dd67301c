//! Generates Rust code from the labs' localised string files.

fn main() {
    faultscope_i18n::codegen::build();
}
