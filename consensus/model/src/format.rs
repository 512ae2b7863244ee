//! Format levels: what the nodes of a cluster write for each other to read.
//!
//! Every record carries the level that its reader needs (the version in its head), so that a
//! program says "too new for me" and never "damaged". What a level brought is written from the
//! moment that a person has raised the cluster to it, and not before: until then every member
//! may run the older program again.

use crate::text;

/// What the first release wrote.
pub const FIRST_LEVEL: u8 = 1;
/// The newest that this program reads and writes.
pub const NEWEST_LEVEL: u8 = THIRD_LEVEL;

/// From here on the texts of facts are sealed, so that they can be erased, and facts say what
/// they belong to.
pub const SEALED_LEVEL: u8 = 2;

/// Levels 1 and 2 are released and closed. Every new kind of decision, fact, message between
/// nodes or storage belongs to this one.
pub const THIRD_LEVEL: u8 = 3;

/// What a person is told at a node that the cluster has left behind.
pub fn upgrade_needed(level: u8) -> String {
    text!(
        "集群已使用第 {level} 级数据格式，本节点的程序只认识到第 {NEWEST_LEVEL} 级；\
         请升级本节点的 weir。在此之前，通话、广播和预案照常，但本节点不参与决策，目录保持原样",
        "the cluster writes format level {level}, and the program of this node reads up to \
         {NEWEST_LEVEL}: upgrade this node. Until then calls, pages and plans go on, but nothing \
         is decided here, and the directory stays as it is"
    )
    .to_string()
}
