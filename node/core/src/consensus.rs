//! Consensus as a node takes part in it: with its disk, over its links to other nodes, on tokio.

use weir_consensus::disk::RocksDisk;
use weir_consensus::net::QuicTransport;
pub use weir_consensus::runtime::TokioRuntime as Runtime;

pub type Consensus = weir_consensus::Consensus<Runtime, RocksDisk, QuicTransport>;
