//! Generates Rust code from the skills' localised string files.

fn main() {
    faultscope_i18n::codegen::build();
}
