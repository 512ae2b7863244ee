//! Why a call of a console ended, in both languages, for the person at it.

use weir_model::bilingual::{halves, is_glued};
use weir_model::both;

/// Why a console's call ended, in both languages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsoleTexts {
    pub zh: String,
    pub en: String,
}

impl ConsoleTexts {
    pub(crate) const PREEMPTED: &str = both!(
        "线路已让给优先呼叫，请稍后再拨",
        "an urgent call has taken the line; call again later"
    );

    pub(crate) fn preempted() -> Self {
        Self::of_refusal(503, Self::PREEMPTED)
    }

    fn new(zh: &str, en: &str) -> Self {
        Self { zh: zh.into(), en: en.into() }
    }

    pub(super) fn hung_up_here() -> Self {
        Self::new("您已挂断", "you hung up")
    }

    pub(super) fn hung_up_there() -> Self {
        Self::new("对方已挂断", "the other side hung up")
    }

    pub(super) fn transferred() -> Self {
        Self::new("通话已转接", "the call was transferred")
    }

    pub(super) fn not_transferred(code: u16) -> Self {
        let Self { zh, en } = Self::of_refusal(code, "");
        Self { zh: format!("未能转接：{zh}"), en: format!("not transferred: {en}") }
    }

    pub(super) fn merged() -> Self {
        Self::new("已并入会商", "it goes on in the conference")
    }

    pub(super) fn refused_here() -> Self {
        Self::new("您已拒接", "you refused it")
    }

    pub(super) fn elsewhere() -> Self {
        Self::new("已在别处接听", "it was answered elsewhere")
    }

    pub(super) fn missed() -> Self {
        Self::new("未接来电", "a missed call")
    }

    pub(super) fn lost() -> Self {
        Self::new("控制台连接已中断", "the console's connection was lost")
    }

    /// For the ear: without the phrase of the SIP standard that some begin with.
    pub(crate) fn spoken(&self) -> String {
        let en = self.en.split_once(": ").map_or(&*self.en, |(_, words)| words);
        format!("{}。{en}.", self.zh)
    }

    /// What the one who refused said, where it is in both languages.
    pub(crate) fn of_refusal(code: u16, reason: &str) -> Self {
        let (zh, en) = halves(reason);
        if is_glued(reason) && !zh.is_ascii() {
            return Self::new(zh.trim(), en.trim());
        }
        match code {
            403 => Self::new("不允许拨打该号码", "this number may not be called"),
            404 => Self::new("没有这个号码，请核对", "there is no such number; check it"),
            486 | 600 => Self::new("对方忙，请稍后再拨", "the other side is busy; try again later"),
            488 | 606 => Self::new(
                "与对方没有共同的语音编码，请检查话机设置",
                "there is no codec in common; look at the telephone's settings",
            ),
            603 => Self::new("对方拒接", "the other side refused"),
            480 | 408 => Self::new(
                "无人接听，或对方话机不可达",
                "nobody answered, or the telephone cannot be reached",
            ),
            503 => Self::new("线路已满，请稍后再拨", "all lines are taken; try again later"),
            _ => Self::new(
                &format!("呼叫失败（{code}），请稍后再拨"),
                &format!("the call failed ({code}); try again later"),
            ),
        }
    }
}
