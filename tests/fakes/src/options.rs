//! What a fake is told: `--name value` pairs at its start, and orders on standard input.

use std::collections::BTreeMap;
use std::str::FromStr;

use anyhow::{Context, Result, ensure};
use tokio::sync::mpsc;

#[derive(Debug)]
pub struct Options {
    given: BTreeMap<String, String>,
    usage: &'static str,
}

impl Options {
    /// Refuses a name that `usage` does not hold.
    pub fn read(usage: &'static str) -> Result<Self> {
        let (mut words, mut given) = (std::env::args().skip(1), BTreeMap::new());
        while let Some(name) = words.next() {
            let is_known = usage.split([' ', '\n', '[']).any(|word| word == name);
            ensure!(is_known && name.starts_with("--"), "{name}?\n{usage}");
            given.insert(name, words.next().context(usage)?);
        }
        Ok(Self { given, usage })
    }

    pub fn maybe<T: FromStr>(&self, name: &str) -> Result<Option<T>> {
        let read = |text: &String| text.parse().ok().with_context(|| format!("{name} {text}?"));
        self.given.get(name).map(read).transpose()
    }

    pub fn needed<T: FromStr>(&self, name: &str) -> Result<T> {
        self.maybe(name)?.with_context(|| format!("{name}?\n{}", self.usage))
    }

    pub fn or<T: FromStr>(&self, name: &str, usual: &str) -> Result<T> {
        self.maybe(name)?.or_else(|| usual.parse().ok()).context(self.usage)
    }

    /// Values with commas between them.
    pub fn list<T: FromStr>(&self, name: &str, usual: &str) -> Result<Vec<T>> {
        let text: String = self.or(name, usual)?;
        let parts = text.split(',').filter(|part| !part.is_empty());
        parts.map(|part| part.parse().ok().with_context(|| format!("{name} {part}?"))).collect()
    }
}

/// The lines of standard input. The fake goes on when they end.
pub fn orders() -> mpsc::Receiver<String> {
    let (sender, orders) = mpsc::channel(16);
    std::thread::spawn(move || {
        std::io::stdin().lines().map_while(Result::ok).try_for_each(|it| sender.blocking_send(it))
    });
    orders
}
