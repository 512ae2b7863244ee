//! What the GB/T 28181 device and the upper platform share. The forms follow wvp-GB28181-pro,
//! gb28181-rs and the captures in their issues.

pub mod agent;
pub mod media;
pub mod message;

use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::{Context, Result};
use encoding_rs::{GBK, UTF_8};
use time::{Duration, OffsetDateTime};

use crate::xml::Element;

pub const MANSCDP: &str = "Application/MANSCDP+xml";

pub fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// One element a line.
pub fn fields(fields: &[(&str, &str)]) -> String {
    fields.iter().map(|(name, value)| format!("<{name}>{value}</{name}>\r\n")).collect()
}

/// A MANSCDP body in GB2312.
pub fn document(root: &str, command: &str, sn: &str, id: &str, rest: &str) -> Vec<u8> {
    let head = fields(&[("CmdType", command), ("SN", sn), ("DeviceID", id)]);
    let declared = "<?xml version=\"1.0\" encoding=\"GB2312\"?>";
    GBK.encode(&format!("{declared}\r\n<{root}>\r\n{head}{rest}</{root}>\r\n")).0.into_owned()
}

/// Refuses bytes that are not in the encoding which the body declares.
pub fn read_document(body: &[u8]) -> Result<Element> {
    let declared = String::from_utf8_lossy(&body[..body.len().min(50)]).to_uppercase();
    let encoding = if declared.contains("\"GB") { GBK } else { UTF_8 };
    let text = encoding.decode_without_bom_handling_and_without_replacement(body);
    Element::read(&text.context("it is not in the encoding that it declares")?)
}

/// Beijing time without a zone, as devices write it.
pub fn local_time() -> String {
    let now = OffsetDateTime::from(std::time::SystemTime::now()) + Duration::hours(8);
    let (month, (hour, minute, second)) = (u8::from(now.month()), now.to_hms());
    format!("{}-{month:02}-{:02}T{hour:02}:{minute:02}:{second:02}", now.year(), now.day())
}
