//! The crate graph as cargo resolves it: which crate may name which other one,
//! and what every crate of the workspace has in common.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use anyhow::{Context, Result};
use cargo_metadata::{DependencyKind, Metadata, Node, Package, PackageId};

use super::finding::{Finding, Rule};
use super::tree::Tree;

/// A dependency and the only crates that may name it. A name that ends in `*`
/// stands for all that begin so.
const DOORS: [(&str, &[&str]); 8] = [
    ("openraft*", &["weir-consensus", "weir-simulation"]),
    ("rocksdb", &["weir-consensus"]),
    ("librocksdb-sys", &["weir-consensus"]),
    ("quinn*", &["weir-transport", "weir-edge"]),
    ("gstreamer*", &["weir-gstreamer"]),
    ("opus", &["weir-media"]),
    ("str0m*", &["weir-media", "weir-video"]),
    ("openssl*", &[]),
];

/// Each crate of ours and those of ours it may name; `*` is all of them. As
/// drawn in docs/en/architecture.md.
const LAYERS: [(&str, &[&str]); 25] = [
    ("weir-model", &[]),
    ("weir-dispatch", &["weir-model"]),
    ("weir-transport", &["weir-model"]),
    ("weir-consensus", &["weir-dispatch", "weir-transport", "weir-model"]),
    ("weir-ops", &["weir-model"]),
    ("weir-listener", &[]),
    // It runs in the DMZ, and so knows nothing of the cluster.
    ("weir-edge", &["weir-listener", "weir-model", "weir-ops"]),
    ("weir-phonebook", &["weir-gauges", "weir-model"]),
    ("weir-gauges", &["weir-dispatch", "weir-model"]),
    ("weir-report", &["weir-model"]),
    ("weir-outlets", &["weir-model"]),
    ("weir-media-rules", &["weir-model"]),
    ("weir-onvif", &["weir-media-rules", "weir-model"]),
    ("weir-gb28181", &["weir-media-rules", "weir-model"]),
    ("weir-confine", &[]),
    ("weir-fax", &["weir-confine", "weir-media-rules"]),
    ("weir-gstreamer", &["weir-confine", "weir-media-rules", "weir-model"]),
    ("weir-media-host", &[]),
    ("weir-sip", &["weir-media-host", "weir-media-rules", "weir-model"]),
    ("weir-video", &["weir-confine", "weir-media-host", "weir-media-rules", "weir-model"]),
    ("weir-media", &["weir-gstreamer", "weir-media-*", "weir-model", "weir-sip", "weir-video"]),
    ("weir-rules", &["weir-dispatch", "weir-model"]),
    ("weir-simulation", &["*"]),
    ("weir-tests", &["*"]),
    // Fakes that shared our code would share our mistakes.
    ("weir-fakes", &[]),
];

/// The folders of the program's own crates, lowest first. Each may name those before it, and the
/// product's crates in `LAYERS`. Only they speak HTTP.
const PROGRAM: [&str; 6] = ["node/core", "node/http", RIG, "node/features", "node/web", "node"];
/// It may only be a dev-dependency.
const RIG: &str = "tests/rig";

/// The features that build on others. A feature that is not listed names none.
const FEATURE_ARROWS: [(&str, &[&str]); 15] = [
    ("weir-footage", &["weir-cameras"]),
    ("weir-exchange", &["weir-recordings"]),
    ("weir-messages", &["weir-orders"]),
    (
        "weir-field",
        &["weir-cameras", "weir-exchange", "weir-footage", "weir-guests", "weir-messages"],
    ),
    ("weir-guests", &["weir-messages"]),
    ("weir-meetings", &["weir-cameras", "weir-exchange", "weir-guests", "weir-messages"]),
    ("weir-steering", &["weir-cameras"]),
    ("weir-platforms", &["weir-cameras", "weir-exchange", "weir-map", "weir-steering"]),
    ("weir-map", &["weir-water"]),
    ("weir-incidents", &["weir-cameras", "weir-map", "weir-orders", "weir-water"]),
    ("weir-plans", &["weir-cameras", "weir-exchange", "weir-messages"]),
    (
        "weir-duty",
        &[
            "weir-cameras",
            "weir-exchange",
            "weir-messages",
            "weir-orders",
            "weir-plans",
            "weir-water",
        ],
    ),
    ("weir-admin", &["weir-exchange", "weir-messages", "weir-plans"]),
    ("weir-patrols", &["weir-field", "weir-plans", "weir-water"]),
    (
        "weir-backup",
        &[
            "weir-admin",
            "weir-cameras",
            "weir-exchange",
            "weir-messages",
            "weir-patrols",
            "weir-recordings",
        ],
    ),
];

/// Crates that only decide, and what they may not reach by any path.
const PURE: [&str; 6] =
    ["weir-rules", "weir-model", "weir-dispatch", "weir-media-rules", "weir-onvif", "weir-gb28181"];
const IMPURE: [&str; 9] = [
    "tokio*",
    "quinn*",
    "openraft*",
    "*rocksdb*",
    "getrandom",
    "rand",
    "fastrand",
    "mio",
    "socket2",
];

pub(crate) fn check(tree: &Tree, graph: &Metadata, found: &mut Vec<Finding>) -> Result<()> {
    for package in graph.workspace_packages() {
        let manifest = Manifest { path: tree.relative(package.manifest_path.as_std_path()), tree };
        doors(package, &manifest, found);
        match program_layer(&manifest.path) {
            Some(layer) => program_layers(package, layer, &manifest, found),
            None => layers(package, &manifest, found),
        }
        lints(&manifest, found);
        if PURE.contains(&package.name.as_str()) {
            pure_dependencies(package, &manifest, graph, found)?;
        }
    }
    test_binaries(graph, found);
    Ok(())
}

/// A crate's Cargo.toml, for findings that lie in it.
struct Manifest<'a> {
    path: String,
    tree: &'a Tree,
}

impl Manifest<'_> {
    fn finding(&self, needle: &str, rule: Rule, what: String, remedy: &'static str) -> Finding {
        let line = self.tree.file(&self.path).map_or(1, |file| file.line_with(needle));
        Finding { path: self.path.clone(), line, rule, what, remedy }
    }
}

/// `*` at either end of the pattern stands for anything.
fn fits(pattern: &str, name: &str) -> bool {
    match (pattern.strip_prefix('*'), pattern.strip_suffix('*')) {
        (Some(_), Some(_)) => name.contains(pattern.trim_matches('*')),
        (Some(end), None) => name.ends_with(end),
        (None, Some(start)) => name.starts_with(start),
        (None, None) => name == pattern,
    }
}

fn doors(package: &Package, manifest: &Manifest<'_>, found: &mut Vec<Finding>) {
    let named: BTreeSet<&str> = package.dependencies.iter().map(|d| d.name.as_str()).collect();
    for name in named {
        if fits("axum*", name) && program_layer(&manifest.path).is_none() {
            let what = format!("{} names {name}, as only crates in {PROGRAM:?} may", package.name);
            found.push(manifest.finding(name, Rule::Door, what, "leave HTTP to a feature"));
        }
        let door = DOORS.iter().find(|(pattern, _)| fits(pattern, name));
        if let Some((_, owners)) = door
            && !owners.contains(&package.name.as_str())
        {
            let what = format!("{} names {name}, as only {owners:?} may", package.name);
            let remedy = "ask that crate for what is needed, in Weir's own words";
            found.push(manifest.finding(name, Rule::Door, what, remedy));
        }
    }
}

fn is_ours(name: &str) -> bool {
    name == "weir" || name.starts_with("weir-")
}

/// The place in `PROGRAM` of the crate with this manifest or folder.
fn program_layer(path: &str) -> Option<usize> {
    let folder = match path.starts_with("node/features/") {
        true => "node/features",
        false => path.trim_end_matches("/Cargo.toml"),
    };
    PROGRAM.iter().position(|one| *one == folder)
}

fn program_layers(
    package: &Package,
    layer: usize,
    manifest: &Manifest<'_>,
    found: &mut Vec<Finding>,
) {
    let arrows = FEATURE_ARROWS.iter().find(|(name, _)| *name == package.name.as_str());
    for named in package.dependencies.iter().filter(|one| is_ours(&one.name)) {
        let (name, Some(folder)) = (named.name.as_str(), &named.path) else { continue };
        let folder = manifest.tree.relative(folder.as_std_path());
        let is_below = match program_layer(&folder) {
            _ if folder == RIG && named.kind != DependencyKind::Development => false,
            Some(other) => other < layer || arrows.is_some_and(|(_, to)| to.contains(&name)),
            None => !folder.starts_with("tests"),
        };
        if !is_below {
            let what = format!("{} names {name}, which does not lie below it", package.name);
            let remedy = "move what both need down, or hand it over as a trait of core's `ports`";
            found.push(manifest.finding(name, Rule::Layer, what, remedy));
        }
    }
}

fn layers(package: &Package, manifest: &Manifest<'_>, found: &mut Vec<Finding>) {
    if !is_ours(&package.name) {
        return;
    }
    let Some((_, below)) = LAYERS.iter().find(|(name, _)| *name == package.name.as_str()) else {
        let what = format!("{} has no place among the layers", package.name);
        let remedy = "give it one in DESIGN and ARCHITECTURE, then in LAYERS of this check";
        found.push(manifest.finding("name = ", Rule::Layer, what, remedy));
        return;
    };
    let named: BTreeSet<&str> = package.dependencies.iter().map(|d| d.name.as_str()).collect();
    for name in named.into_iter().filter(|name| is_ours(name)) {
        if !below.iter().any(|pattern| fits(pattern, name)) {
            let what = format!("{} names {name}, which does not lie below it", package.name);
            let remedy = "pass plain values through the crate that stands above both";
            found.push(manifest.finding(name, Rule::Layer, what, remedy));
        }
    }
}

fn lints(manifest: &Manifest<'_>, found: &mut Vec<Finding>) {
    let text = manifest.tree.file(&manifest.path).map_or("", |file| file.text.as_str());
    let inherits = toml::from_str::<toml::Table>(text)
        .ok()
        .and_then(|table| table.get("lints")?.get("workspace")?.as_bool())
        .unwrap_or(false);
    if !inherits {
        let what = "the crate does not take the workspace's lints".into();
        let remedy = "add `[lints]` with `workspace = true`";
        found.push(manifest.finding("[lints]", Rule::LintsInherited, what, remedy));
    }
}

fn pure_dependencies(
    package: &Package,
    manifest: &Manifest<'_>,
    graph: &Metadata,
    found: &mut Vec<Finding>,
) -> Result<()> {
    let resolve = graph.resolve.as_ref().context("cargo resolved nothing")?;
    let nodes: BTreeMap<&PackageId, &Node> = resolve.nodes.iter().map(|n| (&n.id, n)).collect();
    let names: BTreeMap<&PackageId, &str> =
        graph.packages.iter().map(|p| (&p.id, p.name.as_str())).collect();

    let mut paths = BTreeMap::from([(&package.id, package.name.to_string())]);
    let mut queue = VecDeque::from([&package.id]);
    while let Some(id) = queue.pop_front() {
        let reached = paths.get(id).cloned().unwrap_or_default();
        for next in nodes.get(id).into_iter().flat_map(|node| shipped_dependencies(node)) {
            let name = names.get(next).copied().unwrap_or_default();
            if paths.contains_key(next) {
                continue;
            }
            let path = format!("{reached} → {name}");
            if IMPURE.iter().any(|pattern| fits(pattern, name)) {
                let direct = path.split(" → ").nth(1).unwrap_or_default();
                let remedy =
                    "leave I/O and dice to the crates above; drop the feature or the crate";
                found.push(manifest.finding(direct, Rule::PureDependency, path.clone(), remedy));
            }
            paths.insert(next, path);
            queue.push_back(next);
        }
    }
    Ok(())
}

/// Without those that only tests use.
fn shipped_dependencies(node: &Node) -> impl Iterator<Item = &PackageId> {
    let shipped = node
        .deps
        .iter()
        .filter(|dep| dep.dep_kinds.iter().any(|kind| kind.kind != DependencyKind::Development));
    shipped.map(|dep| &dep.pkg)
}

/// Each integration-test binary links the whole product, so the stories share one.
fn test_binaries(graph: &Metadata, found: &mut Vec<Finding>) {
    let packages = graph.workspace_packages();
    let tested = packages.iter().flat_map(|package| {
        let targets = package.targets.iter().filter(|target| target.is_test());
        targets.map(|target| format!("{}/{}", package.name, target.name))
    });
    let tested: Vec<String> = tested.collect();
    if tested.len() > 1 {
        found.push(Finding {
            path: "Cargo.toml".into(),
            line: 1,
            rule: Rule::TestBinaries,
            what: format!("{} integration-test binaries: {}", tested.len(), tested.join(", ")),
            remedy: "make them modules of tests/stories, or unit tests of their crate",
        });
    }
}
