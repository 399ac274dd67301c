//! Compiles the catalogues in `src`.

fn main() {
    faultscope_i18n::codegen::build_with_imports(&[
        "../../crates/lab-shared/src/coordination/coordination.i18n",
    ]);
}
