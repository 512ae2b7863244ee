//! Why footage cannot be had. It travels between nodes.

use std::{fmt, io};

use serde::{Deserialize, Serialize};
use weir_consensus::blob::{BlobId, BlobName};
use weir_consensus::site::RecordError;
use weir_core::local_time;
use weir_model::text;
use weir_video::BatchError;

use crate::rules::record::PartDamage;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum FootageError {
    Nothing,
    NeedsClip,
    Unreachable,
    Busy,
    /// For H.265, which another browser may play as it is.
    NoConverter,
    ClipTooLong,
    Damaged(BlobId, PartDamage),
    Missing(BlobId),
    /// In the words of the disk, the journal or the converter.
    Failed(String),
    NoVp8Converter,
}

impl fmt::Display for FootageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let said = match self {
            Self::Nothing => text!(
                "该时间没有录像；请另选时间",
                "there is no footage of that time; choose another"
            ),
            Self::NeedsClip => text!(
                "这段录像在卫星链路的另一端；请先调取",
                "this footage is behind a satellite; fetch the clip first"
            ),
            Self::Unreachable => text!(
                "存有这段录像的节点联系不上，或当日卫星流量已用完；请稍后再试",
                "the node that has this footage is out of reach, or today's satellite budget is \
                 spent; try again later"
            ),
            Self::Busy => text!(
                "正在处理其他录像；请稍后再试",
                "other footage is being handled; try again shortly"
            ),
            Self::NoConverter => text!(
                "转码名额已用完；请看静态图片、导出，或换用支持 H.265 的浏览器",
                "no more pictures can be converted now; look at stills, export the clip, or use a \
                 browser that plays H.265"
            ),
            Self::NoVp8Converter => text!(
                "这段录像是 VP8，须转码，而本节点没有空闲的转码名额；请等其他观看或导出结束后再试，或调大 [cameras] transcodes",
                "this footage is VP8 and must be converted, and this node has no converter free; \
                 try again when other viewers or exports are done, or raise [cameras] transcodes"
            ),
            Self::ClipTooLong => text!(
                "片段超过录像配额的十分之一；请缩短",
                "the clip exceeds a tenth of the quota for footage; ask for a shorter one"
            ),
            Self::Damaged(blob, PartDamage { after_ms, offset }) => text!(
                "录像文件 {file} 与日志中的哈希不符：{time}、第 {offset} 字节之后被改动或损坏；请检查磁盘，此前的部分仍可播放",
                "the file {file} differs from its hash in the journal: it is changed or damaged \
                 after {time}, from byte {offset} on; check the disk. What lies before still plays",
                file = blob.path().display(),
                time = local_time::shown(blob.began.plus_ms((*after_ms).into()).0)
            ),
            Self::Missing(blob) => text!(
                "录像文件 {file} 丢失；请检查磁盘",
                "the file {file} is missing; check the disk",
                file = blob.path().display()
            ),
            Self::Failed(why) => text!(
                "录像处理失败（{why}）；请执行 weir doctor",
                "footage could not be handled ({why}); run weir doctor"
            ),
        };
        fmt::Display::fmt(&said, f)
    }
}

impl std::error::Error for FootageError {}

impl From<io::Error> for FootageError {
    fn from(error: io::Error) -> Self {
        Self::Failed(error.to_string())
    }
}

impl From<RecordError> for FootageError {
    fn from(error: RecordError) -> Self {
        Self::Failed(error.to_string())
    }
}

impl From<BatchError> for FootageError {
    fn from(error: BatchError) -> Self {
        match error {
            BatchError::NoPlace => Self::Busy,
            BatchError::Failed(why) => Self::Failed(why),
        }
    }
}
