//! Two nodes of a site are a pair: one serves its telephones and loudspeakers at the
//! site's address, the other goes on when it is silent. Judged by what telephones and
//! loudspeakers on a network of their own saw and heard. The two are the whole cluster
//! here, so that whoever is left has no majority.

mod apart;
mod cameras;
mod hotline;
mod lan;
mod many;
mod phones;
mod rooms;
mod site;
pub(crate) mod upgrade;
mod wan;
