//! What options may be.

use clap::ValueEnum;
use weir_model::cluster::decision::{MemberRole, Profile};
use weir_model::intent::Mode;

use crate::tr;

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum ModeArg {
    Real,
    Drill,
    Test,
}

impl From<ModeArg> for Mode {
    fn from(arg: ModeArg) -> Self {
        match arg {
            ModeArg::Real => Self::Real,
            ModeArg::Drill => Self::Drill,
            ModeArg::Test => Self::Test,
        }
    }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum ConsistencyArg {
    Local,
    Lease,
    Linearizable,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum ProfileArg {
    Lan,
    Wan,
}

impl From<ProfileArg> for Profile {
    fn from(arg: ProfileArg) -> Self {
        match arg {
            ProfileArg::Lan => Self::Lan,
            ProfileArg::Wan => Self::Wan,
        }
    }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum RoleArg {
    Voter,
    Learner,
}

impl From<RoleArg> for MemberRole {
    fn from(arg: RoleArg) -> Self {
        match arg {
            RoleArg::Voter => Self::Voter,
            RoleArg::Learner => Self::Learner,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Output {
    Text,
    Json,
}

/// A word of a closed list, in English or Chinese.
pub fn keyword<W: weir_model::directory::Keyword>(text: &str) -> Result<W, String> {
    let known = W::ALL.iter().find(|one| one.word().eq_ignore_ascii_case(text) || one.zh() == text);
    known.copied().ok_or_else(|| {
        let words: Vec<&str> = W::ALL.iter().map(|one| one.word()).collect();
        tr!([("可用的值", "use one of"), ": {words}"], words = words.join(", "))
    })
}
