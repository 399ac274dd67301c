//! Selects the labs whose protocols are compiled.

fn main() {
    faultscope_i18n::lab_selection::configure();
}
