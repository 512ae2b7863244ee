//! What a telephone dials to have something done instead of calling a number: the codes of Chinese
//! land lines, and those of mobile networks where people know them better. It reads any text and
//! knows neither who dials nor whether he may.

use super::number::narrow;
use super::numbering;
use super::queue::{AgentChoice, PauseReason};
use super::supervision::SupervisionVerb;

/// When calls to a number go elsewhere.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ForwardWhen {
    Always,
    Busy,
    NoAnswer,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StarCode {
    /// `None`: nowhere any more.
    Forward(ForwardWhen, Option<String>),
    /// `None`: the other way than now, for telephones that cannot dial `#`.
    DoNotDisturb(Option<bool>),
    /// Takes a call that rings this number; `None`: any of the dialler's groups.
    PickUp(Option<String>),
    /// Takes the call that was parked by this number; `None`: by the dialler, who parks calls by
    /// sending them here.
    Park(Option<String>),
    /// The other telephone answers by itself.
    Intercom(String),
    /// To be called once somebody is free who was called in vain; or not any more.
    CallBack(bool),
    /// Whoever has this number uses the telephone.
    SignIn {
        number: String,
        code: String,
    },
    SignOut,
    /// To hear the messages in the dialler's mailbox, or to leave one in this number's.
    Voicemail(Option<String>),
    /// Whether callers may leave messages; `None`: the other way than now.
    TakeMessages(Option<bool>),
    /// What whoever signs in has to know. `None`: nobody signs in by this number.
    SignInCode(Option<String>),
    /// To the call in which this number talks.
    Supervise(SupervisionVerb, String),
    /// Whether the dialler takes callers of queues.
    Agent(AgentChoice),
    /// Speaks live in these zones.
    PageZones(Vec<String>),
    /// The same, in zones that were chosen at a console under this key.
    PageSelection(String),
    /// Another site brings the voice of a live broadcast with this key.
    PageVoice(String),
    /// To hear what a station reads. `None`: the caller is asked which.
    HearReading(Option<String>),
    /// To type in a station's level.
    TypeReading(Option<String>),
}

/// Land line, mobile.
const FORWARDS: [(&str, &str, ForwardWhen); 3] = [
    ("57", "21", ForwardWhen::Always),
    ("40", "67", ForwardWhen::Busy),
    ("41", "61", ForwardWhen::NoAnswer),
];
const DO_NOT_DISTURB: &str = "56";
const PICK_UP: &str = "*8";
const PARK: &str = "*7";
const INTERCOM: &str = "*9";
const CALL_BACK: &str = "59";
const VOICEMAIL: &str = "*12";
const TAKE_MESSAGES: &str = "13";
const SIGN_IN: &str = "*11";
const SIGN_IN_CODE: &str = "*10";
const PAGE: &str = "*49";
const PAGE_VOICE: &str = "*48";
const HEAR_READING: &str = "*25";
const TYPE_READING: &str = "*26";
/// Before the key of a verb.
const SUPERVISE: &str = "*3";
/// After `*46`, from 1 on.
const PAUSE_KEYS: [PauseReason; 5] = [
    PauseReason::Rest,
    PauseReason::Meal,
    PauseReason::Training,
    PauseReason::Paperwork,
    PauseReason::Other,
];

impl StarCode {
    /// `None`: it is a number, or nothing known here.
    pub fn read(dialled: &str) -> Option<Self> {
        read(dialled)
    }

    /// What leads to the mailbox of a number.
    pub fn mailbox_of(number: &str) -> String {
        format!("{VOICEMAIL}{number}")
    }

    /// What somebody means who sends a caller on: the mailbox code alone is his own mailbox then,
    /// and not the caller's.
    pub fn sent_on(dialled: &str, by: &str) -> String {
        match read(dialled) {
            Some(Self::Voicemail(None)) => Self::mailbox_of(by),
            _ => dialled.to_owned(),
        }
    }

    /// Whether it acts by the rights of whoever calls, so that nobody may be sent there.
    pub fn needs_rights(dialled: &str) -> bool {
        read(dialled).is_some_and(|code| {
            code.is_page() || matches!(code, Self::Supervise(..) | Self::TypeReading(_))
        })
    }

    pub fn is_page(&self) -> bool {
        matches!(self, Self::PageZones(_) | Self::PageSelection(_) | Self::PageVoice(_))
    }

    /// What is dialled for a live broadcast. `None`: it is another code.
    pub fn page_number(&self) -> Option<String> {
        match self {
            Self::PageZones(zones) => Some(format!("{PAGE}*{}", zones.join("*"))),
            Self::PageSelection(key) => Some(format!("{PAGE}{key}")),
            Self::PageVoice(key) => Some(format!("{PAGE_VOICE}{key}")),
            _ => None,
        }
    }

    /// Whether the telephone itself is meant, whoever uses it.
    pub fn is_of_telephone(dialled: &str) -> bool {
        matches!(read(dialled), Some(Self::SignIn { .. } | Self::SignOut))
    }

    /// As it may be shown to others.
    pub fn without_secret(dialled: &str) -> &str {
        let text = digits(dialled);
        let secret = [SIGN_IN, SIGN_IN_CODE].into_iter().find(|code| text.starts_with(code));
        secret.unwrap_or(dialled)
    }
}

/// As its keys were pressed.
fn digits(dialled: &str) -> String {
    narrow(dialled).chars().filter(|c| !matches!(c, ' ' | '-')).collect()
}

fn is_code(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// `*11*5101*2468`, `*11`, `*10*2468`, `*10`.
fn sign_in(text: &str) -> Option<StarCode> {
    if let Some(rest) = text.strip_prefix(SIGN_IN) {
        if rest.is_empty() {
            return Some(StarCode::SignOut);
        }
        let (number, code) = rest.strip_prefix('*')?.split_once('*')?;
        let (number, code) = (number.to_owned(), code.to_owned());
        return (is_number(&number) && is_code(&code)).then_some(StarCode::SignIn { number, code });
    }
    match text.strip_prefix(SIGN_IN_CODE)? {
        "" => Some(StarCode::SignInCode(None)),
        rest => {
            let code = rest.strip_prefix('*').filter(|code| is_code(code))?;
            Some(StarCode::SignInCode(Some(code.to_owned())))
        }
    }
}

/// `*315101`, or `*31*5101`.
fn supervise(text: &str) -> Option<StarCode> {
    let mut rest = text.strip_prefix(SUPERVISE)?.chars();
    let verb = SupervisionVerb::of_key(rest.next()?)?;
    let number = rest.as_str().strip_prefix('*').unwrap_or(rest.as_str());
    is_number(number).then(|| StarCode::Supervise(verb, number.to_owned()))
}

/// `*45`; `*46`, or with the key of a reason; `*47` or `#45`.
fn agent(text: &str) -> Option<StarCode> {
    let choice = match text.as_bytes() {
        b"*45" => AgentChoice::Ready,
        b"*46" => AgentChoice::Paused { reason: PauseReason::Rest },
        [b'*', b'4', b'6', key] => {
            AgentChoice::Paused { reason: *PAUSE_KEYS.get(usize::from(key.checked_sub(b'1')?))? }
        }
        b"*47" | b"#45" => AgentChoice::SignedOut,
        _ => return None,
    };
    Some(StarCode::Agent(choice))
}

/// `*49*5401*5402`; `*49` or `*48` with a key.
fn page(text: &str) -> Option<StarCode> {
    let is_digits = |text: &str| !text.is_empty() && is_code(text);
    if let Some(key) = text.strip_prefix(PAGE_VOICE) {
        return is_digits(key).then(|| StarCode::PageVoice(key.to_owned()));
    }
    let rest = text.strip_prefix(PAGE)?;
    let Some(zones) = rest.strip_prefix('*') else {
        return is_digits(rest).then(|| StarCode::PageSelection(rest.to_owned()));
    };
    let zones = zones.split('*').map(|zone| is_digits(zone).then(|| zone.to_owned()));
    zones.collect::<Option<_>>().map(StarCode::PageZones)
}

/// `*25`, `*253` or `*25*3`; the same with `*26`.
fn reading(text: &str) -> Option<StarCode> {
    let station = |code| {
        let rest = text.strip_prefix(code)?;
        let rest = rest.strip_prefix('*').unwrap_or(rest);
        is_code(rest).then(|| (!rest.is_empty()).then(|| rest.to_owned()))
    };
    let hears = station(HEAR_READING).map(StarCode::HearReading);
    hears.or_else(|| station(TYPE_READING).map(StarCode::TypeReading))
}

fn is_number(text: &str) -> bool {
    numbering::is_number(text.strip_prefix('+').unwrap_or(text))
}

/// The number behind a code, which may be none.
fn behind(text: &str, code: &str) -> Option<Option<String>> {
    match text.strip_prefix(code)? {
        "" => Some(None),
        number => is_number(number).then(|| Some(number.to_owned())),
    }
}

/// `*57*13900000000#`; `#57#`, or `*57` where the telephone takes `#` for the key that sends.
fn forward(text: &str) -> Option<StarCode> {
    FORWARDS.into_iter().find_map(|(land, mobile, when)| {
        let ends = [land, mobile].iter().any(|code| {
            [format!("#{code}"), format!("##{code}"), format!("*{code}")]
                .iter()
                .any(|one| one == text)
        });
        if ends {
            return Some(StarCode::Forward(when, None));
        }
        let starts = [format!("*{land}*"), format!("*{mobile}*"), format!("**{mobile}*")];
        let rest = starts.iter().find_map(|start| text.strip_prefix(start.as_str()))?;
        // Mobile networks take a class of service, and how long it is to ring.
        let number = rest.split('*').next().filter(|number| is_number(number))?;
        Some(StarCode::Forward(when, Some(number.to_owned())))
    })
}

fn read(dialled: &str) -> Option<StarCode> {
    let text = digits(dialled);
    let text = text.strip_suffix('#').unwrap_or(&text);
    if !text.starts_with(['*', '#']) {
        return None;
    }
    if let Some(code) = forward(text) {
        return Some(code);
    }
    match text.split_at_checked(1)? {
        ("*", DO_NOT_DISTURB) => return Some(StarCode::DoNotDisturb(None)),
        ("#", DO_NOT_DISTURB) => return Some(StarCode::DoNotDisturb(Some(false))),
        ("*", CALL_BACK) => return Some(StarCode::CallBack(true)),
        ("#", CALL_BACK) => return Some(StarCode::CallBack(false)),
        ("*", TAKE_MESSAGES) => return Some(StarCode::TakeMessages(None)),
        ("#", TAKE_MESSAGES) => return Some(StarCode::TakeMessages(Some(false))),
        _ => {}
    }
    if let Some(code) =
        [sign_in, supervise, agent, page, reading].iter().find_map(|read| read(text))
    {
        return Some(code);
    }
    // As busy lamps dial it on many telephones: of a place where calls are parked, too.
    if let Some(number) = text.strip_prefix("**").and_then(|place| behind(place, PARK)) {
        return Some(StarCode::Park(number));
    }
    if let Some(number) = text.strip_prefix("**").filter(|number| is_number(number)) {
        return Some(StarCode::PickUp(Some(number.to_owned())));
    }
    if let Some(number) = behind(text, VOICEMAIL) {
        return Some(StarCode::Voicemail(number));
    }
    if let Some(number) = behind(text, PICK_UP) {
        return Some(StarCode::PickUp(number));
    }
    if let Some(number) = behind(text, PARK) {
        return Some(StarCode::Park(number));
    }
    behind(text, INTERCOM)?.map(StarCode::Intercom)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn codes_of_land_lines_and_of_mobiles_mean_the_same() {
        use ForwardWhen::{Always, Busy, NoAnswer};
        let to = |when, number: &str| Some(StarCode::Forward(when, Some(number.into())));
        let signs_in = |number: &str, code: &str| StarCode::SignIn {
            number: number.into(),
            code: code.into(),
        };
        for (dialled, code) in [
            ("*57*13900000000#", to(Always, "13900000000")),
            ("*57*13900000000", to(Always, "13900000000")),
            ("**21*13900000000#", to(Always, "13900000000")),
            ("*21*+8613900000000#", to(Always, "+8613900000000")),
            ("*40*5102#", to(Busy, "5102")),
            ("*45", Some(StarCode::Agent(AgentChoice::Ready))),
            (
                "＊４６２＃",
                Some(StarCode::Agent(AgentChoice::Paused { reason: PauseReason::Meal })),
            ),
            ("*25", Some(StarCode::HearReading(None))),
            ("*26*3#", Some(StarCode::TypeReading(Some("3".into())))),
            ("*460", None),
            ("*466", None),
            ("#45#", Some(StarCode::Agent(AgentChoice::SignedOut))),
            ("*49*5401*7402#", Some(StarCode::PageZones(vec!["5401".into(), "7402".into()]))),
            ("*49*5401*", None),
            ("*49123", Some(StarCode::PageSelection("123".into()))),
            ("*33*5101", Some(StarCode::Supervise(SupervisionVerb::BargeIn, "5101".into()))),
            ("*365101", None),
            ("**67*5102#", to(Busy, "5102")),
            ("*41*5102#", to(NoAnswer, "5102")),
            ("**61*5102**20#", to(NoAnswer, "5102")),
            ("#57#", Some(StarCode::Forward(Always, None))),
            ("##21#", Some(StarCode::Forward(Always, None))),
            ("*41", Some(StarCode::Forward(NoAnswer, None))),
            ("*56#", Some(StarCode::DoNotDisturb(None))),
            ("#56#", Some(StarCode::DoNotDisturb(Some(false)))),
            ("*8", Some(StarCode::PickUp(None))),
            ("*8 5101", Some(StarCode::PickUp(Some("5101".into())))),
            ("**5101", Some(StarCode::PickUp(Some("5101".into())))),
            ("*7", Some(StarCode::Park(None))),
            ("***75101", Some(StarCode::Park(Some("5101".into())))),
            ("*75101#", Some(StarCode::Park(Some("5101".into())))),
            ("*95101", Some(StarCode::Intercom("5101".into()))),
            ("*59#", Some(StarCode::CallBack(true))),
            ("#59#", Some(StarCode::CallBack(false))),
            ("*12", Some(StarCode::Voicemail(None))),
            ("*125101#", Some(StarCode::Voicemail(Some("5101".into())))),
            ("*13", Some(StarCode::TakeMessages(None))),
            ("#13#", Some(StarCode::TakeMessages(Some(false)))),
            ("*11*5101*2468#", Some(signs_in("5101", "2468"))),
            ("＊11＊5101＊2468", Some(signs_in("5101", "2468"))),
            ("*11", Some(StarCode::SignOut)),
            ("*10*2468", Some(StarCode::SignInCode(Some("2468".into())))),
            ("*10", Some(StarCode::SignInCode(None))),
            ("*11*5101", None),
            ("*11*5101*24a8", None),
            ("*9", None),
            ("*57*", None),
            ("*57**#", None),
            ("*57*5101x#", None),
            ("5101", None),
            ("112", None),
            ("*", None),
            ("#", None),
            ("", None),
        ] {
            assert_eq!(read(dialled), code, "{dialled}");
        }
    }

    #[test]
    fn who_sends_callers_to_his_mailbox_means_his_own() {
        assert_eq!(StarCode::sent_on("*12", "5101"), "*125101");
        assert_eq!(StarCode::sent_on("*125102", "5101"), "*125102");
        assert_eq!(StarCode::sent_on("5103", "5101"), "5103");
    }

    #[test]
    fn nobody_else_is_shown_what_somebody_signs_in_with() {
        for (dialled, shown) in [
            ("*11*5101*2468#", "*11"),
            ("* 11 * 5101 * 24x8", "*11"),
            ("*10*2468", "*10"),
            ("*57*5102", "*57*5102"),
            ("5101", "5101"),
        ] {
            assert_eq!(StarCode::without_secret(dialled), shown);
        }
    }

    proptest! {
        #[test]
        fn whatever_is_dialled_is_read(text in "\\PC{0,40}", keys in "[0-9*#+]{0,24}") {
            let _ = read(&text);
            let read = read(&keys);
            if let Some(StarCode::Forward(_, Some(number)) | StarCode::Intercom(number)) = read {
                prop_assert!(is_number(&number));
            }
        }
    }
}
