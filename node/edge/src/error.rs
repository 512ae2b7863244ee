//! The error of setting up an edge or a tunnel's key.

use std::fmt::Display;
use std::path::Path;

use weir_model::{Text, text};

/// A file, key or address cannot be used. The text says what to do.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{0}")]
pub struct EdgeError(pub(crate) Text);

impl EdgeError {
    pub(crate) fn unreadable(path: &Path, error: impl Display) -> Self {
        let path = path.display();
        Self(text!(
            "无法读取 {path}（{error}）；请检查该文件及其权限",
            "cannot read {path} ({error}); check the file and who may read it"
        ))
    }

    pub(crate) fn unwritable(path: &Path, error: impl Display) -> Self {
        let path = path.display();
        Self(text!(
            "无法写入 {path}（{error}）；请检查所在目录及其权限",
            "cannot write {path} ({error}); check its folder and who may write there"
        ))
    }

    pub(crate) fn tls(error: impl Display) -> Self {
        Self(text!(
            "隧道密钥不可用（{error}）；请删除它并重新生成",
            "the tunnel's key cannot be used ({error}); remove it and make a new one"
        ))
    }
}
