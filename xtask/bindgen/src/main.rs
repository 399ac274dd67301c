//! `faultscope-bindgen MODULE DIR NAME` writes `NAME.js` and `NAME_bg.wasm`, like `wasm-bindgen --target web`.

use anyhow::{Result, bail};
use walrus::{ConstExpr, ElementItems, ElementKind, Module};
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [module, folder, name] = &args[..] else { bail!("usage: faultscope-bindgen MODULE DIR NAME") };
    let mut output = Bindgen::new()
        .input_path(module)
        .web(true)?
        .keep_lld_exports(true)
        // No site has function names.
        .demangle(false)
        .remove_name_section(true)
        .omit_default_module_path(false)
        .out_name(name)
        .generate_output()?;
    remove_null_elements(output.wasm_mut());
    output.emit(folder)
}

/// Removes the segments that only write null references to a table, which starts with null references anyway. The
/// splitter leaves one for each of more than a thousand fragments.
fn remove_null_elements(module: &mut Module) {
    let is_null = |item: &ConstExpr| matches!(item, ConstExpr::RefNull(_));
    let segments = module.elements.iter().filter_map(|segment| match (&segment.kind, &segment.items) {
        (ElementKind::Active { table, .. }, ElementItems::Expressions(_, items))
            if items.iter().all(is_null) =>
        {
            Some((*table, segment.id()))
        }
        _ => None,
    });
    for (table, segment) in Vec::from_iter(segments) {
        module.tables.get_mut(table).elem_segments.remove(&segment);
        module.elements.delete(segment);
    }
}
