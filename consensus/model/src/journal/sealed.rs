//! How a fact's texts are sealed, and which were erased.

use serde::{Deserialize, Serialize};

use super::fact_id::FactId;
use crate::id::{CallId, Hash};

/// Makes equal texts of two facts look different.
pub type Salt = [u8; 16];

/// How a fact's texts are sealed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SealedTexts {
    /// The hash of the salt and all texts.
    pub hash: Hash,
    /// `None`: they were erased.
    pub salt: Option<Salt>,
}

/// A fact whose texts were erased.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasedTexts {
    pub fact: FactId,
    /// The call that it was about: screens show that one's numbers too.
    pub call: Option<CallId>,
}
