//! Reads a password from the terminal without showing it, or from standard input.

use std::io::{BufRead, IsTerminal, Read, Write};

use anyhow::{Context, Result};
use rustix::termios::{LocalModes, OptionalActions, Termios, tcgetattr, tcsetattr};
use weir_core::password::Password;
use weir_model::{Text, const_text, text};

use crate::tr;

/// Standard input is not read further than this for a password.
const LINE_MAX_BYTES: u64 = 4096;
const NOT_HIDDEN: Text = const_text!(
    "无法隐藏输入的密码，请在终端中执行",
    "cannot hide what is typed; run this on a terminal"
);
/// What was typed cannot be a password.
#[derive(Debug, thiserror::Error)]
pub enum BadPassword {
    #[error("{}", text!(
        "密码须为 8 个字符以上、512 字节以内",
        "a password takes 8 characters to 512 bytes"
    ))]
    Length,
    #[error("{}", text!("两次输入不一致，未作更改", "the two do not match, nothing changed"))]
    Mismatch,
    #[error("{}", text!("没有读到密码，未作更改", "no password was given, nothing changed"))]
    Missing,
}

/// Reads a device's password, typed once or piped.
pub fn of_a_device() -> Result<String> {
    if !std::io::stdin().is_terminal() {
        return Ok(line()?);
    }
    let _quiet = HiddenInput::begin().context(NOT_HIDDEN)?;
    asked(&tr!([("密码", "password"), ": "]))
}

pub fn line() -> Result<String, std::io::Error> {
    let mut text = String::new();
    std::io::BufReader::new(std::io::stdin().take(LINE_MAX_BYTES)).read_line(&mut text)?;
    while text.ends_with(['\n', '\r']) {
        text.pop();
    }
    Ok(text)
}

pub fn typed_twice() -> Result<Password> {
    let _quiet = HiddenInput::begin().context(NOT_HIDDEN)?;
    let first = Password::new(asked(&tr!([("密码", "password"), ": "]))?);
    if !first.is_long_enough() {
        return Err(BadPassword::Length.into());
    }
    let second = Password::new(asked(&tr!([("再输一次", "once more"), ": "]))?);
    if first.matches(&second) { Ok(first) } else { Err(BadPassword::Mismatch.into()) }
}

fn asked(prompt: &str) -> Result<String> {
    let mut out = std::io::stderr();
    write!(out, "{prompt}")?;
    out.flush()?;
    let mut text = String::new();
    if std::io::stdin().lock().take(LINE_MAX_BYTES).read_line(&mut text)? == 0 {
        return Err(BadPassword::Missing.into());
    }
    writeln!(out)?;
    while text.ends_with(['\n', '\r']) {
        text.pop();
    }
    Ok(text)
}

/// The terminal shows nothing of what is typed, until this is dropped.
struct HiddenInput(Termios);

impl HiddenInput {
    fn begin() -> rustix::io::Result<Self> {
        let before = tcgetattr(std::io::stdin())?;
        let mut quiet = before.clone();
        quiet.local_modes -= LocalModes::ECHO;
        tcsetattr(std::io::stdin(), OptionalActions::Flush, &quiet)?;
        Ok(Self(before))
    }
}

impl Drop for HiddenInput {
    fn drop(&mut self) {
        // The shell mends a terminal that is left so.
        let _ = tcsetattr(std::io::stdin(), OptionalActions::Flush, &self.0);
    }
}
