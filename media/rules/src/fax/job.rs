//! What the node and a fax's worker say to each other. The worker reads one [`FaxJob`] and answers
//! with [`FaxPages`] or a [`FaxJobError`]. In a call it then answers each list of [`ModemInput`]
//! with one [`ModemOutput`]. Both are the same program, so the form has no version.

use serde::{Deserialize, Serialize};
use weir_model::text;

use super::FaxProgress;

/// In the worker's folder: what it is to convert or send.
pub const DOCUMENT_FILE: &str = "document";
pub const FAX_DOCUMENT_MAX_BYTES: usize = 16 << 20;
/// The most pages in an outgoing fax.
pub const FAX_PAGES_MAX: u32 = 50;
/// The size limit for one message, and for any file that the worker writes.
pub const FAX_FRAME_MAX_BYTES: usize = 64 << 20;
/// 20 ms.
pub const TICK_SAMPLES: usize = 160;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FaxJob {
    /// Only says whether the machine has all that faxes need.
    Probe,
    /// Makes fax pages of a PDF or a picture.
    Convert,
    /// Sends pages that a worker has made.
    Send {
        station_id: String,
    },
    Receive {
        station_id: String,
    },
    /// Makes a PDF of what was received in this folder, however that call ended.
    Collect,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaxPages {
    pub count: u32,
    /// Empty, unless the job makes one.
    pub pdf: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum FaxJobError {
    #[error("{}", text!(
        "本机缺少传真所需的 {what}，请执行 apt install {what}",
        "fax needs {what}, which this machine lacks; run apt install {what}",
        what = .0
    ))]
    NotInstalled(String),
    #[error("{}", text!(
        "只能发送 PDF、TIFF、PNG 或 JPEG 文件，请先另存为 PDF",
        "only PDF, TIFF, PNG and JPEG can be faxed; save the document as PDF"
    ))]
    UnknownFormat,
    #[error("{}", text!(
        "文件已损坏、有密码或过于复杂，请重新导出为 PDF",
        "the file is damaged, has a password or is too complex; export it as PDF again"
    ))]
    Unreadable,
    #[error("{}", text!(
        "一份传真最多 {FAX_PAGES_MAX} 页，请分几份发送",
        "a fax has at most {FAX_PAGES_MAX} pages; send it in parts"
    ))]
    TooManyPages,
    #[error("{}", text!(
        "图片超过 5000 万像素，请缩小后再发",
        "the picture has more than 50 million pixels; make it smaller"
    ))]
    TooManyPixels,
    #[error("{}", text!(
        "转为黑白后每页都是空白，请核对文件",
        "every page is blank in black and white; check the file"
    ))]
    Blank,
    #[error("{}", text!(
        "传真进程出错（{what}），请查看节点日志",
        "the fax process failed ({what}); see the node's log",
        what = .0
    ))]
    Failed(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ModemMode {
    Audio,
    T38 { bit_rate: u32 },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ModemInput {
    /// T.30 starts from its beginning.
    Begin(ModemMode),
    Heard(Vec<i16>),
    /// So many samples of a signal never came.
    Lost(u16),
    /// A packet of T.38, numbered so that gaps show.
    Packet {
        seq: u16,
        bytes: Vec<u8>,
    },
    /// [`TICK_SAMPLES`] have passed.
    Tick,
    HangUp,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ModemOutput {
    /// [`TICK_SAMPLES`] for each tick of a call over G.711.
    pub samples: Vec<i16>,
    /// T.38 packets, each with the number of copies to send.
    pub packets: Vec<(Vec<u8>, u8)>,
    pub progress: FaxProgress,
}
