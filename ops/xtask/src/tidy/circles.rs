//! Imports between the folders of a crate run one way, so that a folder can be read, tested or
//! made a crate without those above it. The files of one folder may need each other.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::finding::{Finding, Rule};
use super::modules::{self, Arrow};
use super::tree::Tree;

const REMEDY: &str = "move the items of the arrow that points up into the lower folder, or into a \
                      file below both; or let the upper one pass them in";

/// Most items that a finding names for one arrow, and most arrows between two folders.
const NAMED_MAX: usize = 4;

pub(crate) fn check(tree: &Tree, found: &mut Vec<Finding>) {
    let crates = tree.files.iter().filter_map(|file| file.path.strip_suffix("/Cargo.toml"));
    for src in crates.map(|folder| format!("{folder}/src/")) {
        let arrows = modules::arrows(tree, &src);
        let files = Graph::new(&arrows, |arrow| {
            Some([&arrow.from, &arrow.to].map(|place| place.file.replacen(&src, "", 1)))
        });
        files.report(Rule::FileCircle, "files across folders", &src, found);
        Graph::new(&arrows, siblings).report(Rule::FolderCircle, "sibling folders", &src, found);
    }
}

/// The two folders with one parent that an arrow leaves and enters, at whatever depth.
fn siblings(arrow: &Arrow<'_>) -> Option<[String; 2]> {
    let (from, to) = (&arrow.from.folder, &arrow.to.folder);
    let depth = from.iter().zip(to).position(|(from, to)| from != to)?;
    Some([from, to].map(|folder| folder[..=depth].join("/")))
}

/// For each file or folder, those that it needs, with the arrows that say so.
struct Graph<'a>(BTreeMap<String, BTreeMap<String, Vec<&'a Arrow<'a>>>>);

impl<'a> Graph<'a> {
    fn new(arrows: &'a [Arrow<'a>], ends: impl Fn(&Arrow<'a>) -> Option<[String; 2]>) -> Self {
        let mut graph = Self(BTreeMap::new());
        for arrow in arrows {
            if let Some([from, to]) = ends(arrow) {
                graph.0.entry(from).or_default().entry(to).or_default().push(arrow);
            }
        }
        graph
    }

    /// Reports the shortest circle, then the shortest that shares no step with it, and so on.
    fn report(&self, rule: Rule, members: &str, src: &str, found: &mut Vec<Finding>) {
        let mut reported = BTreeSet::new();
        for circle in self.circles() {
            if circle.windows(2).any(|step| reported.contains(step)) {
                continue;
            }
            reported.extend(circle.windows(2).map(<[_]>::to_vec));
            let steps = circle.windows(2).filter_map(|step| self.0.get(step[0])?.get(step[1]));
            // The step with the fewest items is the likeliest to point up.
            let thinnest = steps
                .clone()
                .min_by_key(|arrows| arrows.iter().map(|arrow| arrow.items.len()).sum::<usize>());
            let Some(arrow) = thinnest.and_then(|arrows| arrows.first()) else { continue };
            let mut lines = vec![format!("a circle of {members}: {}", circle.join(" -> "))];
            lines.extend(steps.flat_map(|step| first_few(step.iter().map(|one| text(one, src)))));
            found.push(Finding {
                path: arrow.from.file.to_owned(),
                line: arrow.line,
                rule,
                what: lines.join("\n        "),
                remedy: REMEDY,
            });
        }
    }

    /// The shortest circle through each step that leaves a folder, shortest first. Each ends
    /// with the node that it starts from.
    fn circles(&self) -> Vec<Vec<&str>> {
        let mut circles = Vec::new();
        for (from, steps) in &self.0 {
            for (to, arrows) in steps {
                if arrows.iter().any(|arrow| arrow.from.folder != arrow.to.folder) {
                    circles.extend(self.shortest_circle(from, to));
                }
            }
        }
        circles.sort_by_key(Vec::len);
        circles
    }

    fn shortest_circle<'s>(&'s self, from: &'s str, to: &'s str) -> Option<Vec<&'s str>> {
        let mut seen = BTreeSet::from([to]);
        let mut paths = VecDeque::from([vec![from, to]]);
        while let Some(path) = paths.pop_front() {
            let last = *path.last()?;
            if last == from {
                return Some(path);
            }
            for next in self.0.get(last).into_iter().flat_map(BTreeMap::keys) {
                if seen.insert(next) {
                    paths.push_back([path.as_slice(), &[next.as_str()]].concat());
                }
            }
        }
        None
    }
}

fn text(arrow: &Arrow<'_>, src: &str) -> String {
    let [from, to] = [&arrow.from, &arrow.to].map(|place| place.file.trim_start_matches(src));
    let items = first_few(arrow.items.iter().map(|item| format!("`{item}`"))).join(", ");
    format!("{from}:{} uses {items} of {to}", arrow.line)
}

fn first_few(all: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let more = (all.len() > NAMED_MAX).then(|| format!("and {} more", all.len() - NAMED_MAX));
    all.take(NAMED_MAX).chain(more).collect()
}
