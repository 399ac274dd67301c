//! Finds the modules of its own crate that each file uses.
//!
//! Re-exports, renamed imports and globs are followed to the module that defines the item. Test code is ignored, and
//! so are imports between a module and its own submodules, because they form one unit.

use std::collections::{BTreeMap, BTreeSet};

use super::tokens::{Token, starts_with_pattern};
use super::tree::SourceTree;

/// Bounds the resolution of re-exports that refer to each other.
const MAX_REEXPORT_DEPTH: usize = 8;
/// The keywords that precede the name of an item in its definition.
const ITEM_KEYWORDS: [&str; 7] = ["const", "enum", "fn", "static", "struct", "trait", "type"];

/// The segments of a path. Absolute paths start with the crate's directory, such as `crates/sim/`.
pub(super) type Path<'tree> = Vec<&'tree str>;

/// A file's first use of another module.
pub(super) struct Import<'tree> {
    pub(super) file: &'tree str,
    /// One-based line number.
    pub(super) line: usize,
    /// The absolute path of the file's module.
    pub(super) importer: Path<'tree>,
    /// The absolute path of the module that is used.
    pub(super) target: Path<'tree>,
    pub(super) target_file: &'tree str,
}

/// The modules by absolute path.
struct Modules<'tree>(BTreeMap<Path<'tree>, Module<'tree>>);

struct Module<'tree> {
    file: &'tree str,
    tokens: &'tree [Token],
    /// The names that the file defines.
    items: BTreeSet<&'tree str>,
    /// The paths in `use` declarations.
    uses: Vec<Mention<'tree>>,
    /// The other paths that have several segments.
    qualified: Vec<Mention<'tree>>,
}

/// A path as it is written, with `use` lists expanded.
struct Mention<'tree> {
    path: Path<'tree>,
    /// The last segment, the name after `as`, or `*` for a glob.
    name: &'tree str,
    line: usize,
}

/// Returns the imports between the files under `folder`.
pub(super) fn find<'tree>(tree: &'tree SourceTree, folder: &str) -> Vec<Import<'tree>> {
    let files = tree.rust_files_in(folder);
    let modules = Modules(
        files
            .filter_map(|file| {
                Some((module_path(file.path)?, Module::parse(file.path, file.non_test_tokens())))
            })
            .collect(),
    );
    let mut imports = Vec::new();
    for (importer, module) in &modules.0 {
        // A glob of this crate can supply any name.
        let bare = if modules.globs(importer).next().is_some() { module.bare_names() } else { Vec::new() };
        let mut targets = BTreeMap::new();
        for Mention { path, line, .. } in module.uses.iter().chain(&module.qualified).chain(&bare) {
            targets.entry(modules.resolve(importer, path, MAX_REEXPORT_DEPTH)).or_insert(*line);
        }
        targets.retain(|target, _| !target.starts_with(importer) && !importer.starts_with(target));
        imports.extend(targets.into_iter().filter_map(|(target, line)| {
            let target_file = modules.0.get(&target)?.file;
            Some(Import { file: module.file, line, importer: importer.clone(), target, target_file })
        }));
    }
    imports
}

/// Returns the absolute module path of a file under `src/`, or of one that an extension adds to the page or the command.
fn module_path(file: &str) -> Option<Path<'_>> {
    let file = file.strip_suffix(".rs")?;
    let (mut path, relative) = match file.splitn(4, '/').collect::<Vec<_>>()[..] {
        ["extensions", _, "page" | "cli", relative] if relative.starts_with("tests/") => return None,
        ["extensions", name, "page", relative] => (vec!["", "extensions", name], relative),
        ["extensions", name, "cli", "options"] => (vec!["crates/cli/", "extension_options"], name),
        ["extensions", name, "cli", relative] => (vec!["crates/cli/", "extensions", name], relative),
        _ => {
            let (package, relative) = file.split_once("src/")?;
            (vec![package], relative)
        }
    };
    if !matches!(relative, "lib" | "main") {
        path.extend(relative.split('/').filter(|name| *name != "mod"));
    }
    Some(path)
}

impl<'tree> Modules<'tree> {
    /// Returns the module that defines the item at `path`, or `scope` if the item is local or in another crate.
    fn resolve(&self, scope: &Path<'tree>, path: &[&'tree str], depth: usize) -> Path<'tree> {
        let mut current = scope.clone();
        for (index, &segment) in path.iter().enumerate() {
            match segment {
                "crate" => current.truncate(1),
                "super" => current.truncate(current.len().saturating_sub(1)),
                "self" => {}
                _ if self.has_submodule(&current, segment) => current.push(segment),
                _ => return self.look_up(&current, &path[index..], depth).unwrap_or(current),
            }
        }
        current
    }

    /// Resolves a path whose first segment `scope` imports or defines. Returns `None` if it does neither.
    fn look_up(&self, scope: &Path<'tree>, path: &[&'tree str], depth: usize) -> Option<Path<'tree>> {
        let (module, depth, (&name, rest)) = (self.0.get(scope)?, depth.checked_sub(1)?, path.split_first()?);
        if let Some(import) = module.uses.iter().find(|import| import.name == name) {
            Some(self.resolve(scope, &[&import.path, rest].concat(), depth))
        } else if module.items.contains(name) {
            Some(scope.clone())
        } else if !rest.is_empty() && self.has_submodule(scope, name) {
            Some(self.resolve(scope, path, depth))
        } else {
            self.globs(scope).find_map(|source| self.look_up(&source, path, depth))
        }
    }

    /// Returns the modules of which `scope` imports every name.
    fn globs(&self, scope: &Path<'tree>) -> impl Iterator<Item = Path<'tree>> {
        let uses = self.0.get(scope).into_iter().flat_map(|module| &module.uses);
        let sources =
            uses.filter(|import| import.name == "*").map(move |glob| self.resolve(scope, &glob.path, 0));
        sources.filter(move |source| source != scope)
    }

    fn has_submodule(&self, scope: &[&'tree str], name: &'tree str) -> bool {
        self.0.contains_key(&[scope, &[name]].concat())
    }
}

impl<'tree> Module<'tree> {
    fn parse(file: &'tree str, tokens: &'tree [Token]) -> Self {
        let (mut items, mut uses, mut qualified) = (BTreeSet::new(), Vec::new(), Vec::new());
        let mut remaining = tokens;
        while let Some((first, rest)) = remaining.split_first() {
            remaining = match first.as_ident() {
                Some("use") => expand_path(rest, Vec::new(), &mut uses),
                Some(_) if starts_with_pattern(rest, ": :") => {
                    expand_path(remaining, Vec::new(), &mut qualified)
                }
                Some(word) if ITEM_KEYWORDS.contains(&word) => {
                    items.extend(rest.first().and_then(Token::as_ident));
                    rest
                }
                _ => rest,
            };
        }
        Self { file, tokens, items, uses, qualified }
    }

    /// Returns the identifiers that are neither a field, a method nor a later segment of a path.
    fn bare_names(&self) -> Vec<Mention<'tree>> {
        let bare =
            self.tokens.windows(3).filter(|three| !three[1].is(".") && !starts_with_pattern(three, ": :"));
        bare.filter_map(|three| {
            three[2].as_ident().map(|name| Mention { path: vec![name], name, line: three[2].line })
        })
        .collect()
    }
}

/// Expands a leading path such as `a::{b, c::d}` into `mentions`, and returns the remaining tokens.
fn expand_path<'tree>(
    tokens: &'tree [Token],
    mut path: Path<'tree>,
    mentions: &mut Vec<Mention<'tree>>,
) -> &'tree [Token] {
    let Some((first, mut rest)) = tokens.split_first() else { return tokens };
    if first.is("{") {
        while let Some((next, after)) = rest.split_first() {
            if next.is("}") {
                return after;
            }
            rest = if next.is(",") { after } else { expand_path(rest, path.clone(), mentions) };
        }
        return rest;
    }
    path.extend(first.as_ident().filter(|name| *name != "self"));
    if starts_with_pattern(rest, ": :") {
        return expand_path(&rest[2..], path, mentions);
    }
    let (name, rest) = match rest {
        [keyword, alias, rest @ ..] if keyword.is("as") && alias.as_ident().is_some() => {
            (alias.as_ident(), rest)
        }
        _ if first.is("*") => (Some("*"), rest),
        _ => (path.last().copied(), rest),
    };
    mentions.push(Mention { path, name: name.unwrap_or_default(), line: first.line });
    rest
}
