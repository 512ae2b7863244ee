//! Where the program's log goes: the error output. If systemd's journal reads it, each line begins
//! with its priority (sd-daemon(3)), so that `journalctl -p warning` finds what needs somebody.

use std::io::{self, Write};

use tracing::{Level, Metadata};
use tracing_subscriber::fmt::MakeWriter;

pub struct LogOutput {
    is_journal: bool,
}

impl LogOutput {
    pub fn detect() -> Self {
        // systemd names the socket; the error output may have been led elsewhere since.
        let named = std::env::var("JOURNAL_STREAM").ok();
        let here = rustix::fs::fstat(io::stderr()).ok();
        let here = here.map(|here| format!("{}:{}", here.st_dev, here.st_ino));
        Self { is_journal: named.is_some() && named == here }
    }
}

impl<'a> MakeWriter<'a> for LogOutput {
    type Writer = LineWriter<io::Stderr>;

    fn make_writer(&'a self) -> Self::Writer {
        LineWriter { priority: "", output: io::stderr() }
    }

    fn make_writer_for(&'a self, about: &Metadata<'_>) -> Self::Writer {
        let priority = if self.is_journal { priority(*about.level()) } else { "" };
        LineWriter { priority, output: io::stderr() }
    }
}

fn priority(level: Level) -> &'static str {
    match level {
        Level::ERROR => "<3>",
        Level::WARN => "<4>",
        Level::INFO => "<6>",
        _ => "<7>",
    }
}

/// Writes priority and line at once: other threads write, too.
pub struct LineWriter<W> {
    priority: &'static str,
    output: W,
}

impl<W: Write> Write for LineWriter<W> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.output.write_all(&[self.priority.as_bytes(), line].concat())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.output.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_journal_learns_how_grave_a_line_is() {
        let mut written = Vec::new();
        for (level, line) in [(Level::ERROR, "the disk is full\n"), (Level::INFO, "ready\n")] {
            let mut writer = LineWriter { priority: priority(level), output: &mut written };
            writer.write_all(line.as_bytes()).unwrap();
        }
        assert_eq!(written, b"<3>the disk is full\n<6>ready\n");
    }
}
