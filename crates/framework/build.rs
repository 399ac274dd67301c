//! Generates Rust code from the example lab's `.i18n` file.

fn main() {
    faultscope_i18n::codegen::build();
}
