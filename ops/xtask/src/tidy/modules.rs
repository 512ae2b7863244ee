//! Which file of a crate needs which. Each path is followed through re-exports to the file that
//! defines the item. Method calls are not seen, because they name no path.

use std::collections::{BTreeMap, BTreeSet};

use super::imports::{self, Imports};
use super::tree::{File, Tree};
use super::types;

/// Longest chain of re-exports that is followed; `use name::name` would never end.
const HOPS_MAX: usize = 8;

/// A file, and the folder that it counts to: `x.rs` counts to `x/` if that has product code.
#[derive(Clone)]
pub(super) struct Place<'a> {
    pub(super) file: &'a str,
    /// The folders from the crate's `src` down.
    pub(super) folder: Vec<&'a str>,
}

/// Everything that one file needs from another.
pub(super) struct Arrow<'a> {
    pub(super) from: Place<'a>,
    pub(super) to: Place<'a>,
    /// The line of the first mention.
    pub(super) line: usize,
    pub(super) items: BTreeSet<&'a str>,
}

/// The arrows between the files under `src`, a crate's source folder with its closing slash.
pub(super) fn arrows<'a>(tree: &'a Tree, src: &str) -> Vec<Arrow<'a>> {
    let modules = Modules::read(tree, src);
    let mut arrows = BTreeMap::new();
    for (module, (_, imports)) in &modules.0 {
        for mention in &imports.mentions {
            if let Some((target, item)) = modules.definition(module, &mention.path, HOPS_MAX)
                && target != *module
                && let Some((from, to)) = modules.place(module).zip(modules.place(&target))
            {
                let key = (from.file, to.file);
                let first = Arrow { from, to, line: mention.line, items: BTreeSet::new() };
                arrows.entry(key).or_insert(first).items.insert(item);
            }
        }
    }
    arrows.into_values().collect()
}

/// A crate's files by their module paths, without those for tests.
struct Modules<'a>(BTreeMap<Vec<&'a str>, (&'a File, Imports<'a>)>);

impl<'a> Modules<'a> {
    fn read(tree: &'a Tree, src: &str) -> Self {
        let mut modules = BTreeMap::new();
        let mut for_tests = Vec::new();
        for file in tree.files.iter().filter(|file| !types::is_test(&file.path)) {
            let stem = file.path.strip_prefix(src).and_then(|path| path.strip_suffix(".rs"));
            let module: Vec<&str> = match stem {
                None => continue,
                Some("lib" | "main") => Vec::new(),
                Some(stem) => stem.trim_end_matches("/mod").split('/').collect(),
            };
            let imports = imports::read(&file.code);
            let children = imports.test_modules.iter();
            for_tests.extend(children.map(|&name| [module.as_slice(), &[name]].concat()));
            // `lib.rs` comes first, and a `main.rs` beside it is a crate of its own.
            modules.entry(module).or_insert((file, imports));
        }
        modules.retain(|module, _| !for_tests.iter().any(|test| module.starts_with(test)));
        Self(modules)
    }

    fn place(&self, module: &[&'a str]) -> Option<Place<'a>> {
        let (file, _) = self.0.get(module)?;
        let mut folder = module.to_vec();
        let next = self.0.range(module.to_vec()..).nth(1);
        if !next.is_some_and(|(next, _)| next.starts_with(module)) {
            folder.pop();
        }
        Some(Place { file: &file.path, folder })
    }

    /// The module that defines what `path` means in `module`, and the item's name there.
    /// Nothing for a module itself, a name that is not imported, or another crate's item.
    fn definition(
        &self,
        module: &[&'a str],
        path: &[&'a str],
        hops: usize,
    ) -> Option<(Vec<&'a str>, &'a str)> {
        let mut module = module.to_vec();
        for (index, &segment) in path.iter().enumerate() {
            let rest = &path[index + 1..];
            let child = [module.as_slice(), &[segment]].concat();
            let is_child = self.0.contains_key(&child);
            match segment {
                "crate" => module.clear(),
                "super" => drop(module.pop()),
                "self" => {}
                // The last segment may be a function that is named like its module.
                _ if is_child && !rest.is_empty() => module = child,
                _ => {
                    let (_, imports) = self.0.get(&module)?;
                    let Some((_, source)) = imports.names.iter().find(|(name, _)| *name == segment)
                    else {
                        return (index > 0 && !is_child).then_some((module, segment));
                    };
                    let path = [source.as_slice(), rest].concat();
                    return self.definition(&module, &path, hops.checked_sub(1)?);
                }
            }
        }
        None
    }
}
