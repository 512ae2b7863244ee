//! Files that people write: the directory, the node's file, passwords of cameras, tokens. Windows
//! and spreadsheets save them as UTF-8, UTF-16 or GBK; here each becomes text, or is refused by
//! name. It never guesses between code pages that both make sense.

use std::borrow::Cow;
use std::io;
use std::path::{Path, PathBuf};

use encoding_rs::{Encoding, GB18030, UTF_16BE, UTF_16LE};
use weir_model::text;

/// Why there is no text.
#[derive(Debug, thiserror::Error)]
pub enum Unread {
    #[error("{}", text!(
        "读不到 {path}：{why}",
        "cannot read {path}: {why}",
        path = .path.display()
    ))]
    Io { path: PathBuf, why: io::Error },
    #[error("{}", text!(
        "{path} 第 {line} 行不是 UTF-8 文本，请另存为 UTF-8",
        "line {line} of {path} is not UTF-8 text; save the file as UTF-8",
        path = .path.display()
    ))]
    Encoding { path: PathBuf, line: usize },
    #[error("{}", text!(
        "{path} 是 Excel、Word 之类的文件；这里要用纯文本文件",
        "{path} is a workbook or document, as of Excel or Word; a plain text file is needed here",
        path = .path.display()
    ))]
    Office { path: PathBuf },
}

/// How files of Office programs begin: today's, which are archives, and old ones.
const OFFICE: [&[u8]; 2] = [b"PK\x03\x04", b"\xd0\xcf\x11\xe0"];

/// The text of a file.
///
/// # Errors
/// When it cannot be read, or it is not clear which text it is.
pub fn read(path: &Path) -> Result<String, Unread> {
    let bytes = std::fs::read(path);
    let bytes = bytes.map_err(|why| Unread::Io { path: path.to_owned(), why })?;
    if OFFICE.iter().any(|begins| bytes.starts_with(begins)) {
        return Err(Unread::Office { path: path.to_owned() });
    }
    text(&bytes).ok_or_else(|| {
        let good = str::from_utf8(&bytes).map_or_else(|error| error.valid_up_to(), str::len);
        let line = 1 + bytes.iter().take(good).filter(|byte| **byte == b'\n').count();
        Unread::Encoding { path: path.to_owned(), line }
    })
}

/// Without the marks that editors and web pages leave around it.
///
/// # Errors
/// As [`read`].
pub fn read_secret(path: &Path) -> Result<String, Unread> {
    let unseen = |c: char| c.is_whitespace() || matches!(c, '\u{200b}'..='\u{200f}' | '\u{feff}');
    Ok(read(path)?.trim_matches(unseen).to_owned())
}

/// `None`: nobody can be sure what it says.
pub fn text(bytes: &[u8]) -> Option<String> {
    let decoded = match Encoding::for_bom(bytes) {
        Some((encoding, mark)) => clean(encoding, bytes.get(mark..)?)?,
        None => match unmarked_utf_16(bytes) {
            Some(encoding) => clean(encoding, bytes)?,
            None => match str::from_utf8(bytes) {
                Ok(text) => text.into(),
                Err(_) => chinese(bytes)?,
            },
        },
    };
    // No text has them; UTF-32 and programs do.
    let text = Some(decoded.into_owned()).filter(|text| !text.contains('\0'))?;
    // Word processors and web pages write blanks that do not break.
    let text = text.replace(['\u{a0}', '\u{202f}'], " ");
    // Lines as old editors of a Mac end them.
    Some(if text.contains('\n') { text } else { text.replace('\r', "\n") })
}

fn clean<'b>(encoding: &'static Encoding, bytes: &'b [u8]) -> Option<Cow<'b, str>> {
    encoding.decode_without_bom_handling_and_without_replacement(bytes)
}

/// Every second byte of a file that is mostly ASCII is zero.
fn unmarked_utf_16(bytes: &[u8]) -> Option<&'static Encoding> {
    let pairs = bytes.as_chunks::<2>().0;
    let zeros = |at: usize| pairs.iter().filter(|pair| pair[at] == 0).count();
    let (high_first, low_first) = (zeros(0), zeros(1));
    match (high_first * 2 > pairs.len(), low_first * 2 > pairs.len()) {
        (true, false) => Some(UTF_16BE),
        (false, true) => Some(UTF_16LE),
        _ => None,
    }
}

/// GBK, which Windows in Chinese calls ANSI. Nearly any bytes are some rare characters of it; so
/// nine of ten must be common ones (GB 2312), whose second byte is high as well.
fn chinese(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let decoded = clean(GB18030, bytes)?;
    let (mut all, mut common) = (0_usize, 0_usize);
    let mut rest = bytes.iter();
    while let Some(first) = rest.next() {
        if first.is_ascii() {
            continue;
        }
        all += 1;
        common += usize::from(rest.next().is_some_and(|second| *second >= 0xa1));
    }
    (common * 10 >= all * 9).then_some(decoded)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "name = \"青峰水库 R3\"\r\n# 值班室 ①\r\n";

    fn utf_16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn a_file_is_read_however_windows_saved_it() {
        let marked = |text: &str| format!("\u{feff}{text}");
        // What `iconv -t GBK` makes of `FILE`.
        let gbk = [
            &b"name = \"\xc7\xe0\xb7\xe5\xcb\xae\xbf\xe2 R3\"\r\n"[..],
            b"# \xd6\xb5\xb0\xe0\xca\xd2 \xa2\xd9\r\n",
        ];
        for (how, bytes) in [
            ("UTF-8", FILE.as_bytes().to_vec()),
            ("UTF-8 with a mark", marked(FILE).into_bytes()),
            ("UTF-16 LE", utf_16(&marked(FILE), u16::to_le_bytes)),
            ("UTF-16 BE", utf_16(&marked(FILE), u16::to_be_bytes)),
            ("UTF-16 LE without a mark", utf_16(FILE, u16::to_le_bytes)),
            ("GBK", gbk.concat()),
        ] {
            assert_eq!(text(&bytes).as_deref(), Some(FILE), "{how}");
        }
        assert_eq!(text(b"a = 1\rb = 2\r").as_deref(), Some("a = 1\nb = 2\n"));
    }

    /// Each would otherwise become Chinese characters that nobody wrote.
    #[test]
    fn what_may_be_another_text_is_refused_with_its_name() {
        let french = b"nom = \"r\xe9servoir de la for\xeat\"";
        let big5 = b"name = \"\xabC\xaep\xa4\xf4\xaew\"";
        let utf_32 = b"\xff\xfe\0\0a\0\0\0";
        for bytes in [&french[..], big5, utf_32, b"\x7fELF\0\0\0", b"\xff\xff\xff"] {
            assert_eq!(text(bytes), None, "{bytes:?}");
        }
        let path = std::env::temp_dir().join(format!("weir-latin-{}.toml", std::process::id()));
        std::fs::write(&path, [&b"# nom\n"[..], french].concat()).unwrap();
        let error = read(&path).unwrap_err().to_string();
        std::fs::remove_file(&path).unwrap();
        assert!(error.contains("第 2 行") && error.contains("另存为 UTF-8"), "{error}");
    }

    #[test]
    fn why_a_file_cannot_be_read_is_said_once_in_each_language() {
        let error = anyhow::Error::from(read(Path::new("/nowhere/a")).unwrap_err());
        assert_eq!(format!("{error:#}").matches("os error 2").count(), 2, "{error:#}");
    }

    #[test]
    fn a_workbook_is_called_one() {
        let path = std::env::temp_dir().join(format!("weir-book-{}.xlsx", std::process::id()));
        let said = [&b"PK\x03\x04\x14\0"[..], b"\xd0\xcf\x11\xe0\xa1\xb1"].map(|bytes| {
            std::fs::write(&path, bytes).unwrap();
            read(&path).unwrap_err().to_string()
        });
        std::fs::remove_file(&path).unwrap();
        for said in said {
            assert!(said.contains("纯文本") && said.contains("plain text"), "{said}");
        }
    }

    #[test]
    fn what_nobody_sees_changes_nothing() {
        assert_eq!(text("name\u{a0}= \"R3\u{202f}a\"".as_bytes()).unwrap(), "name = \"R3 a\"");
        assert_eq!(text(b"name = 1\rsite = 2\r").unwrap(), "name = 1\nsite = 2\n");
    }
}
