//! What has only one copy, or is missing, as Prometheus and the doctor count it.

/// Things of this node's site, by kind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CopyCounts {
    /// Their parts are counted.
    pub recordings: u64,
    pub voicemail: u64,
    pub faxes: u64,
    pub pictures: u64,
    /// Entries of the site's tables, and files with secrets.
    pub settings: u64,
}
