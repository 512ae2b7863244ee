//! Holds every rule to its fault: a scratch repository with one fault of each
//! kind, beside code that only looks faulty. A rule that finds too little or
//! too much fails the check.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::finding::Rule;
use super::{Lock, findings};

/// Plants, reads and compares.
pub(crate) fn self_test() -> Result<()> {
    let scratch = tempfile::tempdir().context("no scratch folder could be made")?;
    let root = scratch.path();
    let made = Command::new("git").args(["init", "--quiet"]).current_dir(root).status();
    ensure!(made.context("git did not start; install git")?.success(), "git init failed");
    plant(root)?;

    let found: BTreeSet<_> = findings(root, Lock::None)?
        .into_iter()
        .map(|finding| (finding.rule, format!("{}:{}", finding.path, finding.line)))
        .collect();
    let planted: BTreeSet<_> =
        PLANTED.iter().map(|&(rule, place)| (rule, place.to_owned())).collect();
    let missed: Vec<_> = planted.difference(&found).collect();
    let invented: Vec<_> = found.difference(&planted).collect();
    ensure!(
        missed.is_empty() && invented.is_empty(),
        "tidy judges wrongly: missed {missed:#?}, found without a fault {invented:#?}"
    );
    println!("tidy --self-test: {} planted faults found, nothing else", planted.len());
    Ok(())
}

/// What must be found, and where.
const PLANTED: [(Rule, &str); 43] = [
    (Rule::BannedCrate, "Cargo.lock:4"),
    (Rule::Licence, "Cargo.lock:4"),
    (Rule::Licence, "Cargo.lock:8"),
    (Rule::Licence, "Cargo.lock:12"),
    (Rule::RegistryHost, "Cargo.lock:18"),
    (Rule::TestBinaries, "Cargo.toml:1"),
    (Rule::MachinePath, "README.md:2"),
    (Rule::RegistryHost, "README.md:3"),
    (Rule::LintsInherited, "consensus/transport/Cargo.toml:1"),
    (Rule::Door, "consensus/transport/Cargo.toml:8"),
    (Rule::Layer, "consensus/transport/Cargo.toml:9"),
    (Rule::FileLength, "consensus/transport/src/lib.rs:601"),
    (Rule::PureDependency, "consensus/model/Cargo.toml:8"),
    (Rule::Purity, "consensus/model/src/lib.rs:2"),
    (Rule::Purity, "consensus/model/src/lib.rs:3"),
    (Rule::FunctionLength, "consensus/model/src/long.rs:2"),
    (Rule::LineLength, "consensus/model/src/long.rs:73"),
    (Rule::ModuleName, "consensus/model/src/quoted.rs:12"),
    (Rule::Opening, "consensus/model/src/utils.rs:1"),
    (Rule::ModuleName, "consensus/model/src/utils.rs:1"),
    (Rule::Layer, "extra/Cargo.toml:2"),
    (Rule::Layer, "node/core/Cargo.toml:8"),
    (Rule::Layer, "node/features/boats/Cargo.toml:9"),
    (Rule::PackedParameters, "extra/src/packed.rs:2"),
    (Rule::PackedParameters, "extra/src/packed.rs:3"),
    (Rule::TypeName, "extra/src/second.rs:2"),
    (Rule::MisleadingWord, "extra/src/third.rs:2"),
    (Rule::TimeConstant, "extra/src/third.rs:4"),
    (Rule::TimeConstant, "extra/src/third.rs:5"),
    (Rule::FileCircle, "extra/src/down/item.rs:2"),
    (Rule::FileCircle, "extra/src/outer/inner/deep.rs:2"),
    (Rule::FolderCircle, "extra/src/left/a.rs:2"),
    (Rule::Comment, "extra/src/riddles.rs:2"),
    (Rule::Comment, "extra/src/riddles.rs:4"),
    (Rule::Comment, "extra/src/riddles.rs:6"),
    (Rule::Comment, "extra/src/riddles.ts:1"),
    (Rule::Comment, "extra/src/riddles.ts:2"),
    (Rule::Comment, "extra/src/Riddles.svelte:1"),
    (Rule::GluedText, "extra/src/glued.rs:2"),
    (Rule::Sleep, "ops/src/lib.rs:5"),
    (Rule::Sleep, "tests/tests/t1.rs:2"),
    (Rule::Ignored, "tests/tests/t1.rs:3"),
    (Rule::Layer, "tests/fakes/Cargo.toml:8"),
];

fn plant(root: &Path) -> Result<()> {
    let put = |path: &str, text: &str| -> Result<()> {
        let place = root.join(path);
        fs::create_dir_all(place.parent().context("a file lies in a folder")?)?;
        fs::write(place, text).with_context(|| format!("{path} could not be written"))
    };
    for (path, text) in files() {
        put(&path, &text)?;
    }
    for (folder, name, licence, below) in CRATES {
        let inherits = folder != "consensus/transport" && !folder.starts_with("foreign/");
        let lints = if inherits { "[lints]\nworkspace = true\n" } else { "" };
        let mut text = format!("[package]\nname = \"{name}\"\nversion = \"1.0.0\"\n{licence}\n");
        text.push_str("edition = \"2024\"\n\n[dependencies]\n");
        for (dependency, place) in below {
            text.push_str(&format!("{dependency} = {{ path = \"{place}\" }}\n"));
        }
        put(&format!("{folder}/Cargo.toml"), &format!("{text}\n{lints}"))?;
        if !root.join(folder).join("src/lib.rs").exists() {
            put(&format!("{folder}/src/lib.rs"), "//! Stands in for a crate.\n")?;
        }
    }
    Ok(())
}

type Crate = (&'static str, &'static str, &'static str, &'static [(&'static str, &'static str)]);

const MIT: &str = "license = \"MIT OR GPL-3.0-only\"";

/// Folder, name, licence and dependencies. The foreign ones play crates that
/// would come from a registry.
const CRATES: [Crate; 14] = [
    ("consensus/model", "weir-model", MIT, &[("toml", "../../foreign/toml")]),
    (
        "consensus/transport",
        "weir-transport",
        MIT,
        &[("axum", "../../foreign/axum"), ("weir-ops", "../../ops"), ("weir-model", "../model")],
    ),
    ("ops", "weir-ops", MIT, &[("weir-model", "../consensus/model")]),
    ("extra", "weir-extra", MIT, &[]),
    ("node/core", "weir-core", MIT, &[("weir-pumps", "../features/pumps")]),
    ("node/features/pumps", "weir-pumps", MIT, &[("weir-ops", "../../../ops")]),
    (
        "node/features/boats",
        "weir-boats",
        MIT,
        &[("weir-core", "../../core"), ("weir-pumps", "../pumps")],
    ),
    ("tests", "weir-tests", MIT, &[("weir-model", "../consensus/model")]),
    ("tests/fakes", "weir-fakes", MIT, &[("weir-model", "../../consensus/model")]),
    ("foreign/toml", "toml", "license = \"MIT/Unheard-Of\"", &[("tokio", "../tokio")]),
    ("foreign/tokio", "tokio", "license = \"(MIT AND ISC) OR GPL-3.0-only\"", &[]),
    ("foreign/axum", "axum", "license = \"MIT AND GPL-3.0-only\"", &[("aws-lc-sys", "../aws")]),
    ("foreign/aws", "aws-lc-sys", "license = \"ISC WITH Exception-9\"", &[("bare", "../bare")]),
    ("foreign/bare", "bare", "", &[]),
];

fn files() -> Vec<(String, String)> {
    let machine = concat!("/", "work/");
    let host = concat!("static.", "crates.io");
    let mut files = vec![
        ("Cargo.toml", WORKSPACE.to_owned()),
        ("Cargo.lock", LOCK.to_owned()),
        ("deny.toml", POLICY.to_owned()),
        (".gitignore", "/ignored\n".to_owned()),
        ("README.md", format!("a{machine}x is fine\nfrom {machine}x\nfrom {host}\n")),
        ("consensus/model/src/lib.rs", IMPURE.to_owned()),
        ("consensus/model/src/long.rs", long_code()),
        ("consensus/model/src/quoted.rs", QUOTED.to_owned()),
        ("consensus/model/src/utils.rs", "// No opening.\n".to_owned()),
        ("consensus/transport/src/lib.rs", format!("//! Long.\n{}", "// x\n".repeat(600))),
        ("consensus/transport/src/made.rs", format!("// @generated\n{}", "// x\n".repeat(600))),
        ("extra/src/first.rs", "//! One.\npub(crate) struct Seen;\nenum Way {}\n".to_owned()),
        ("extra/src/second.rs", format!("//! Two.\nenum Seen {{}}\n{TESTED_WAY}")),
        ("extra/src/glued.rs", GLUED.to_owned()),
        ("extra/src/packed.rs", PACKED.to_owned()),
        ("extra/src/third.rs", WORDS.to_owned()),
        ("ops/src/lib.rs", SLEEPER.to_owned()),
        ("ignored/utils.rs", "no opening".to_owned()),
        ("tests/fakes/src/lib.rs", "//! A fake.\nfn f() { sleep(1) }\n".to_owned()),
    ];
    files.push((
        "tests/tests/t1.rs",
        "//! A story.\nfn f() { tokio::time::sleep(1) }\n#[ignore]\n".into(),
    ));
    let owned = files.into_iter().map(|(path, text)| (path.to_owned(), text));
    let stories = [("tests/tests/t2.rs".to_owned(), "//! A story.\n".to_owned())];
    let place = |path| format!("extra/src/{path}");
    let imports = IMPORTS.map(|(path, code)| (place(path), format!("//! Imports.\n{code}\n")));
    let riddles = RIDDLES.map(|(path, lines)| (place(path), lines.join("\n")));
    owned.chain(stories).chain(imports).chain(riddles).collect()
}

/// Two signatures of eight parameters, then one of seven and a function type.
const PACKED: &str = "//! Packed.
fn a(&self, (b, c, d): (B, C, D), (e, f, g): Three, h: H) {}
fn b<F: Fn(A) -> B>(a: F, ((b, c), d): Nested, &(e, f, g, h): &Four) {}
fn c((a, b): (A, B), c: Map<K, V>, d: impl Fn(A, B) -> C, e: (A, B), (f, g,): Two,) {}
fn d(a: fn((A, B, C, D), (E, F, G, H))) {}
";

const IMPORTS: [(&str, &str); 19] = [
    // A circle through a renamed re-export and the arguments of a macro.
    ("lib.rs", "pub use top::Top as Summit;\npub use calm::one::One;"),
    ("top.rs", "use crate::down::{self, item as it};\nfn f() { vec![it::make()] }"),
    ("down/item.rs", "use crate::Summit;"),
    // A circle with a subfolder, through an inline module and a re-export that is also used.
    ("outer/mod.rs", "pub use inner::deep::Deep;\nfn f(_: Deep) {}"),
    ("outer/inner.rs", "pub mod deep;"),
    ("outer/inner/deep.rs", "mod inline { use super::super::super::f; }"),
    // Three folders in a circle, although no files are.
    ("left/a.rs", "use crate::middle::B;"),
    ("middle/a.rs", "#[cfg(test)]\nuse std::fmt;\nuse crate::right::B;"),
    ("right/sub/a.rs", "use crate::{left::B, One};"),
    ("left.rs", "mod a;"),
    ("middle.rs", "mod a;"),
    ("right.rs", "mod sub;"),
    ("down/mod.rs", "pub mod item;"),
    // No faults: a circle inside a folder, a bare re-export, test code, a comment.
    ("calm.rs", "use one::One;\npub use crate::right::B;\n#[cfg(test)]\nmod rig;"),
    ("calm/one.rs", "use super::{Calm, two::Two};\n// crate::right::B"),
    ("calm/two.rs", "use crate::One;\n#[cfg(test)]\nfn f<A, B>() { crate::right::B }"),
    ("calm/two/tests.rs", "use crate::right::B;"),
    ("calm/rig.rs", "use crate::right::B;"),
    ("calm/foreign.rs", "use right::right;\nuse other::left;\nfn f() { right(left::B) }"),
];

/// Comments that do not stand alone, and after them some that only look so.
const RIDDLES: [(&str, &[&str]); 3] = [
    (
        "riddles.rs",
        &[
            "//! Riddles.",
            "/// Of a call.",
            "fn a() {}",
            "/// Rings; see the",
            "/// module.",
            "fn b() {} // Of a leg.",
            "/// Offers three codecs.",
            "/// Of these, one is chosen.",
            concat!("const C: &str = \"a /", "/ Of b\";"),
        ],
    ),
    ("riddles.ts", &["/** Of a call. */", "/**", " * Of a leg.", " */", "let a = 'Of b';"]),
    ("Riddles.svelte", &["<!-- Of a call. -->", "<p>Of course</p>"]),
];

const WORKSPACE: &str = r#"[workspace]
resolver = "3"
members = ["node/features/*",
    "consensus/transport", "consensus/model", "extra", "ops", "tests", "tests/fakes"]
exclude = ["foreign"]

[workspace.lints.rust]
unsafe_code = "deny"
"#;

/// Cargo completes it; the last entry is one nobody uses.
const LOCK: &str = r#"version = 4

[[package]]
name = "aws-lc-sys"
version = "1.0.0"

[[package]]
name = "axum"
version = "1.0.0"

[[package]]
name = "bare"
version = "1.0.0"

[[package]]
name = "elsewhere"
version = "1.0.0"
source = "git+https://example.org/elsewhere#0123456789abcdef0123456789abcdef01234567"
"#;

const POLICY: &str = r#"[licenses]
allow = ["MIT", "ISC"]
[bans]
deny = [{ crate = "aws-lc-sys", reason = "long" }]
"#;

const IMPURE: &str = "//! Rules.
use std::collections::HashMap;
use std::time::Instant;
use core::time::Duration;
";

/// Looks faulty and is not, but for the module at its end.
const QUOTED: &str = r##"//! HashMap, SystemTime: only words.
/* std::net /* nested */ Instant::now */
const A: &str = "HashMap { \" ";
const B: &str = r#"SystemTime " { "#;
const C: char = '{';
const D: char = '\'';
fn lifetime<'a>(x: &'a str) -> &'a str { x }
type Call = fn(u8) -> u8;
trait Declared { fn nothing(&self); }
mod name { pub fn sleep() { } }
fn utils() {}
mod helpers { }
"##;

const GLUED: &str = r#"//! One glued text, and what only looks like "一个 / one".
fn f() { refuse(code(), "繁忙 / \
    busy") }
fn g() { warn!(n = f(), "繁忙 / busy"); text!("已用 1 / 2", "1 of 2"); show("mm / h") }
#[cfg(test)]
mod tests { const SAID: &str = "繁忙 / busy"; }
"#;

const SLEEPER: &str = "//! Sleeps where it may, and once where it may not.
fn f() { sleep(1) }
#[cfg(test)]
mod tests {
    fn g() { sleep_until(1) }
}
";

/// Two types and five constants, of which one and two mislead.
const WORDS: &str = "//! Three.
struct RelayTurn;
struct Turned;
const PATIENCE: Duration = SOON;
pub(super) const ASK_MS: u64 = 1;
const ASK_TIMEOUT_MS: u64 = 1;
const BYTES_PER_MS: u64 = 1;
const ASKS: u64 = 1;
";

/// In tests a name may stand for something else.
const TESTED_WAY: &str = "#[cfg(test)]
mod tests {
    struct Way;
}
";

/// A function of 71 lines, a line of 101 characters, a function of 70 lines.
fn long_code() -> String {
    let body = |lines: usize| "    let x = \"{\";\n".repeat(lines - 2);
    let wide = "x".repeat(98);
    format!("//! Long.\nfn a() {{\n{}}}\n// {wide}\nfn b() {{\n{}}}\n", body(71), body(70))
}
