//! The example that the package brings holds no setting that a node would refuse.

use super::Config;

const EXAMPLE: &str = include_str!("../../../../ops/deploy/node.toml.example");

/// Lines of TOML that are commented out.
fn is_optional(line: &str) -> bool {
    let key = line.trim_start_matches(|c: char| c.is_ascii_lowercase() || c == '_');
    line.starts_with('[') || (key.len() < line.len() && key.starts_with(" = "))
}

#[test]
fn every_setting_of_the_example_can_be_used() {
    let all = EXAMPLE.lines().map(|line| {
        let optional = line.strip_prefix("# ").filter(|rest| is_optional(rest));
        optional.unwrap_or(line)
    });
    let all = all.collect::<Vec<_>>().join("\n");
    for text in [EXAMPLE, &all] {
        let read: Result<Config, _> = toml::from_str(text);
        assert!(read.is_ok(), "{}", read.err().map(|why| why.to_string()).unwrap_or_default());
    }
    assert!(all.contains("\n[pair]") && all.contains("\nadvertise"), "{all}");
}
