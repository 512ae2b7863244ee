//! The kinds of danger that a patrol finds at a dyke.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::Level;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DykeDanger {
    None,
    Piping,
    Seepage,
    Leak,
    Slide,
    Crack,
    BankCollapse,
    Overtopping,
    Sinkhole,
    WaveErosion,
    Structure,
    Other,
}

impl DykeDanger {
    /// In Chinese and in English.
    pub(crate) fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::None => ("无险情", "no danger"),
            Self::Piping => ("管涌", "piping"),
            Self::Seepage => ("渗水", "seepage"),
            Self::Leak => ("漏洞", "a leak"),
            Self::Slide => ("滑坡", "a slide"),
            Self::Crack => ("裂缝", "a crack"),
            Self::BankCollapse => ("崩岸", "a collapsing bank"),
            Self::Overtopping => ("漫溢", "overtopping"),
            Self::Sinkhole => ("跌窝", "a sinkhole"),
            Self::WaveErosion => ("风浪淘刷", "erosion by waves"),
            Self::Structure => ("穿堤建筑物险情", "a danger at a structure through the dyke"),
            Self::Other => ("其他险情", "another danger"),
        }
    }

    /// The colour of its alarm. Red is for what can breach a dyke within hours.
    pub(crate) fn level(self) -> Option<Level> {
        match self {
            Self::None => None,
            Self::Piping
            | Self::Leak
            | Self::Slide
            | Self::BankCollapse
            | Self::Overtopping
            | Self::Structure => Some(Level::Red),
            Self::Seepage | Self::Crack | Self::Sinkhole | Self::WaveErosion | Self::Other => {
                Some(Level::Orange)
            }
        }
    }
}
