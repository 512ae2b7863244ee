//! Ring groups, and what a star code takes or parks: which telephones of the site are meant.

use weir_media::call::{Declined, Dial, Group, GroupKind, Route, RoutingDecision};
use weir_model::both;
use weir_model::directory::{
    Dialled, ExtensionKind, LOWEST_RANK, Person, RingGroup, RingOrder, StarCode, narrow,
};
use weir_model::id::Extension;

use super::{Plan, RING_TIMEOUT_MS, comes_in, declined, direct, plain};

/// Groups that follow each other.
const FOLLOWING_MAX: usize = 8;

/// The node answers a live broadcast, and judges it.
pub(crate) fn page(code: &StarCode) -> Route {
    answered(code.page_number())
}

/// By this node itself.
fn answered(number: Option<String>) -> Route {
    let dials = number.map(|number| Dial { number, dial: None, at: None });
    let group = Group::new(dials.into_iter().collect(), RING_TIMEOUT_MS);
    Route { groups: vec![Group { kind: GroupKind::Ivr, ..group }], emergency: false }
}

impl Plan<'_> {
    /// One group after the other, and then whoever follows the last.
    pub(crate) fn steps_of_group(&self, from: &str, number: &Extension) -> Vec<Group> {
        let (mut all, mut next, mut rung) = (Vec::new(), number.clone(), Vec::new());
        while let Some(group) = self.directory.ring_group(next.as_str()) {
            let called = Some(next.to_string());
            rung.push(next);
            let then = match self.is_open(&group) {
                true => {
                    let members = self.members(from, &group).into_iter();
                    all.extend(members.map(|step| Group { called: called.clone(), ..step }));
                    group.then
                }
                false => group.closed.or(group.then),
            };
            let Some(then) = then else { break };
            match self.route(&then) {
                Dialled::RingGroup(after)
                    if rung.len() < FOLLOWING_MAX && !rung.contains(&after) =>
                {
                    next = after;
                }
                Dialled::RingGroup(_) => break,
                // Whoever made the group wants that called, whatever the caller may call.
                _ => {
                    all.extend(self.lead("", &then).map(|route| route.groups).unwrap_or_default());
                    break;
                }
            }
        }
        all
    }

    /// Another site's caller: those of this site ring, as a call between two is led to no third.
    pub(crate) fn lead_into_group(
        &self,
        from: &str,
        number: &Extension,
    ) -> Result<Route, Declined> {
        let mut route = self.lead(from, number.as_str())?;
        route.groups.iter_mut().for_each(|group| {
            group.numbers.retain(|dial| dial.at.is_none());
        });
        route.groups.retain(|group| !group.numbers.is_empty());
        match route.groups.is_empty() {
            true => Err(self.nobody_in(number)),
            false => Ok(route),
        }
    }

    /// Why nobody is rung.
    pub(crate) fn nobody_in(&self, number: &Extension) -> Declined {
        let group = self.directory.ring_group(number.as_str()).unwrap_or_default();
        match self.is_open(&group) {
            true => declined(
                480,
                both!(
                    "该组暂时无人可接，请稍后再拨",
                    "nobody in this group takes calls now; try again later"
                ),
            ),
            false => declined(
                480,
                both!(
                    "该组现在不接来电，请在工作时间再拨",
                    "this group is closed now; call in its hours"
                ),
            ),
        }
    }

    /// Whether its calendar has it ring now.
    fn is_open(&self, group: &RingGroup) -> bool {
        self.directory.is_open(group.calendar.as_deref(), self.now)
    }

    fn members(&self, from: &str, group: &RingGroup) -> Vec<Group> {
        let ring_ms = u64::from(group.ring_s) * 1_000;
        let wants = |member: &&Extension| !self.activity.wants_no_calls(member.as_str());
        let members: Vec<Extension> = group.members.iter().filter(wants).cloned().collect();
        if group.order == RingOrder::Together {
            return vec![plain(&members, from, ring_ms)];
        }
        let others = || members.iter().filter(|member| member.as_str() != from);
        let mut free: Vec<&Extension> =
            others().filter(|member| !self.activity.is_busy(member.as_str())).collect();
        // Perhaps somebody lets the other one wait.
        if free.is_empty() {
            free = others().collect();
        }
        if group.order == RingOrder::LongestIdle {
            free.sort_by_key(|member| self.activity.last_talked(member.as_str()));
        }
        free.into_iter().map(|member| Group::new(vec![direct(member)], ring_ms)).collect()
    }

    /// What a telephone of the site wants that dials no number. `None`: it does.
    pub(crate) fn star_code(
        &self,
        from: &str,
        dialled: &str,
    ) -> Result<Option<RoutingDecision>, Declined> {
        if let Some(route) = self.lead_to_guest(from, dialled)? {
            return Ok(Some(self.call(from, route)));
        }
        let zone = || match self.route(dialled) {
            Dialled::Zone(zone) if self.is_telephone(from) => {
                Some(StarCode::PageZones(vec![zone.to_string()]))
            }
            _ => None,
        };
        let code = StarCode::read(dialled).or_else(zone);
        let Some(code) = code.filter(|_| !comes_in(self.directory, from)) else {
            return Ok(None);
        };
        if !self.is_telephone(from) {
            return Err(declined(
                403,
                both!("功能码只供话机使用", "service codes are for telephones of people"),
            ));
        }
        self.check_visitor_code(from, &code)?;
        let decision = match code {
            StarCode::Forward(..)
            | StarCode::DoNotDisturb(_)
            | StarCode::CallBack(_)
            | StarCode::TakeMessages(_)
            | StarCode::SignIn { .. }
            | StarCode::SignOut
            | StarCode::Agent(_)
            | StarCode::SignInCode(_) => RoutingDecision::Service { code: dialled.to_owned() },
            StarCode::PickUp(Some(number)) => {
                RoutingDecision::PickUp { numbers: self.within_rank(from, &number)? }
            }
            StarCode::PickUp(None) => RoutingDecision::PickUp { numbers: self.colleagues(from)? },
            StarCode::Park(number) => {
                let by = number.as_deref().unwrap_or(from);
                RoutingDecision::Park { place: format!("*7{by}") }
            }
            StarCode::Intercom(number) => self.intercom(from, &number)?,
            StarCode::Voicemail(number) => self.call(from, self.mailbox(number)?),
            StarCode::PageZones(_) | StarCode::PageSelection(_) => self.call(from, page(&code)),
            StarCode::HearReading(_) | StarCode::TypeReading(_) => {
                self.call(from, answered(Some(dialled.to_owned())))
            }
            // Only another site's node brings a voice.
            StarCode::PageVoice(_) => return Ok(None),
            StarCode::Supervise(_, number) => self.call(from, self.supervise(dialled, &number)?),
        };
        Ok(Some(decision))
    }

    /// The site of the number that is meant answers, and judges.
    pub(crate) fn supervise(&self, code: &str, number: &str) -> Result<Route, Declined> {
        let (at, kind) = match self.route(number) {
            Dialled::Local(_) => (None, GroupKind::Ivr),
            Dialled::Elsewhere { site, .. } => (Some(site), GroupKind::Telephones),
            _ => {
                return Err(declined(
                    404,
                    both!(
                        "功能码之后应为正在通话的分机号，请核对",
                        "behind the code belongs the extension that talks; check it"
                    ),
                ));
            }
        };
        let number =
            narrow(code).chars().filter(|key| key.is_ascii_digit() || *key == '*').collect();
        let dial = Dial { number, dial: None, at };
        let group = Group { kind, ..Group::new(vec![dial], RING_TIMEOUT_MS) };
        Ok(Route { groups: vec![group], emergency: false })
    }

    pub(crate) fn is_telephone(&self, number: &str) -> bool {
        let kind = self.directory.extensions.get(number).map(|one| one.kind);
        kind.is_some_and(|kind| match kind {
            ExtensionKind::DeskPhone
            | ExtensionKind::Softphone
            | ExtensionKind::Console
            | ExtensionKind::Wireless => true,
            ExtensionKind::Gateway | ExtensionKind::Trunk => false,
        })
    }

    fn telephones_of(&self, number: &str) -> Result<Vec<String>, Declined> {
        let numbers = match self.route(number) {
            Dialled::Local(number) => vec![number],
            Dialled::DutyRoom { numbers } => numbers,
            Dialled::RingGroup(number) => {
                self.directory.ring_group(number.as_str()).unwrap_or_default().members
            }
            Dialled::Elsewhere { .. } => {
                return Err(declined(
                    403,
                    both!(
                        "只能代接本站来电",
                        "only calls to telephones of this site are picked up"
                    ),
                ));
            }
            _ => Vec::new(),
        };
        match numbers.is_empty() {
            true => Err(declined(
                404,
                both!("没有这个号码，请核对", "there is no such number; check it"),
            )),
            false => Ok(numbers.iter().map(ToString::to_string).collect()),
        }
    }

    /// The telephones behind a number whose calls `from` may take: those of no higher rank, and
    /// those that ring in a group with it.
    fn within_rank(&self, from: &str, number: &str) -> Result<Vec<String>, Declined> {
        let rank = |number: &str| {
            let person = self.directory.person_at(number);
            person.map_or(LOWEST_RANK, |one| Person::best_rank(&one.roles))
        };
        let (mut numbers, colleagues) =
            (self.telephones_of(number)?, self.colleagues(from).unwrap_or_default());
        numbers.retain(|one| rank(one) >= rank(from) || colleagues.contains(one));
        match numbers.is_empty() {
            true => Err(declined(
                403,
                both!(
                    "不能代接级别更高者的来电，除非同在一个振铃组",
                    "calls for somebody of higher rank are picked up only within a ring group"
                ),
            )),
            false => Ok(numbers),
        }
    }

    /// All telephones that ring in a group with this one.
    fn colleagues(&self, from: &str) -> Result<Vec<String>, Declined> {
        let groups = self.directory.ring_groups(self.site).into_iter();
        let mut groups: Vec<Vec<Extension>> = groups.map(|(_, group)| group.members).collect();
        let prefix = self.directory.sites.get(self.site).map(|site| site.prefix.clone());
        if let Dialled::DutyRoom { numbers } =
            self.route(&format!("{}000", prefix.unwrap_or_default()))
        {
            groups.push(numbers);
        }
        groups.retain(|group| group.iter().any(|member| member.as_str() == from));
        if groups.is_empty() {
            return Err(declined(
                404,
                both!(
                    "本机不在任何振铃组中，请拨 *8 加对方号码",
                    "this telephone is in no ring group; dial *8 and the number that rings"
                ),
            ));
        }
        Ok(groups.iter().flatten().map(ToString::to_string).collect())
    }

    /// To the dialler's own mailbox, or to another number's to leave a message.
    pub(crate) fn mailbox(&self, number: Option<String>) -> Result<Route, Declined> {
        let mailbox = match number {
            None => String::new(),
            Some(number) => match self.route(&number) {
                Dialled::Local(number) if self.activity.takes_messages(number.as_str()) => {
                    number.to_string()
                }
                Dialled::Local(_) => {
                    return Err(declined(
                        403,
                        both!(
                            "该号码没有开通语音信箱，请直接拨打该号码",
                            "this number has no voicemail; call the number itself"
                        ),
                    ));
                }
                _ => {
                    return Err(declined(
                        403,
                        both!(
                            "只能给本站话机留言，请直接拨该号码",
                            "messages are left for telephones of this site; call the number itself"
                        ),
                    ));
                }
            },
        };
        let dial = Dial { number: StarCode::mailbox_of(&mailbox), dial: None, at: None };
        let group = Group { kind: GroupKind::Ivr, ..Group::new(vec![dial], RING_TIMEOUT_MS) };
        Ok(Route { groups: vec![group], emergency: false })
    }

    fn call(&self, from: &str, route: Route) -> RoutingDecision {
        let (from_name, (at, caller_id, outside_max)) = (self.name_of(from), Default::default());
        RoutingDecision::Call { route, from_name, at, caller_id, outside_max }
    }

    /// Where a queue or a menu sends a caller: to a mailbox at any site,
    /// or by the rights of whoever wrote the directory.
    pub(crate) fn lead_from_hotline(&self, dialled: &str) -> Result<Route, Declined> {
        let Some(StarCode::Voicemail(Some(number))) = StarCode::read(dialled) else {
            return self.lead("", dialled);
        };
        if let Dialled::Elsewhere { site, .. } = self.route(&number) {
            let dial = Dial { number: dialled.to_owned(), dial: None, at: Some(site) };
            return Ok(Route {
                groups: vec![Group::new(vec![dial], RING_TIMEOUT_MS)],
                emergency: false,
            });
        }
        self.mailbox(Some(number))
    }

    fn intercom(&self, from: &str, number: &str) -> Result<RoutingDecision, Declined> {
        let Dialled::Local(_) = self.route(number) else {
            return Err(declined(
                403,
                both!(
                    "只能对讲本站话机，请直接拨号",
                    "the intercom reaches telephones of this site only; dial the number itself"
                ),
            ));
        };
        let mut route = self.lead(from, number)?;
        route.groups.iter_mut().for_each(|group| group.kind = GroupKind::Intercom);
        Ok(self.call(from, route))
    }
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{Directory, Numbering, read};
    use weir_model::id::{SiteId, WallMs};

    use super::*;
    use crate::telephony::activity::TelephoneActivity;

    const DIRECTORY: &str = r#"
        [[site]]
        id = "R3"
        name_zh = "青峰"
        prefix = "5"
        class = "reservoir"
        nodes = ["r3"]
        [[site]]
        id = "HQ"
        name_zh = "总部"
        prefix = "6"
        class = "headquarters"
        nodes = ["hq1"]
        [[extension]]
        number = "5101"
        site = "R3"
        kind = "desk_phone"
        [[extension]]
        number = "5102"
        site = "R3"
        kind = "desk_phone"
        [[extension]]
        number = "5103"
        site = "R3"
        kind = "desk_phone"
        [[person]]
        id = "lin"
        name = "林国栋"
        roles = [{ role = "commander", sites = "all" }]
        [[extension]]
        number = "5109"
        site = "R3"
        kind = "desk_phone"
        owner = "lin"
        [[group]]
        number = "5609"
        site = "R3"
        members = ["5103", "5109"]
        [[extension]]
        number = "5190"
        site = "R3"
        kind = "gateway"
        [[extension]]
        number = "6101"
        site = "HQ"
        kind = "desk_phone"
        [[group]]
        number = "5600"
        site = "R3"
        members = ["5101", "5102"]
        order = "in_turn"
        ring_s = 15
        then = "5601"
        [[group]]
        number = "5601"
        site = "R3"
        members = ["5102", "5103"]
        then = "6101"
        [[group]]
        number = "5602"
        site = "R3"
        members = ["5103"]
        then = "5603"
        [[group]]
        number = "5603"
        site = "R3"
        members = ["5101"]
        then = "5602"
        [[calendar]]
        id = "office"
        hours = ["Mon-Fri 08:00-17:00"]
        [[group]]
        number = "5604"
        site = "R3"
        members = ["5101"]
        calendar = "office"
        closed = "5601"
    "#;
    /// A Monday at noon, in China.
    const NOON: WallMs = WallMs(1_782_100_800_000);

    fn with<T>(look: impl Fn(&Plan<'_>) -> T) -> T {
        with_at(NOON, look)
    }

    fn with_at<T>(now: WallMs, look: impl Fn(&Plan<'_>) -> T) -> T {
        let directory: Directory = read(DIRECTORY).unwrap();
        let site: SiteId = "R3".parse().unwrap();
        let (numbering, activity) = (Numbering::default(), TelephoneActivity::default());
        let (directory, site, numbering, activity) = (&directory, &site, &numbering, &activity);
        look(&Plan { directory, site, numbering, activity, now })
    }

    fn rung(from: &str, dialled: &str) -> Vec<(Vec<String>, u64)> {
        with(|plan| {
            let groups = plan.lead(from, dialled).unwrap().groups.into_iter();
            let numbers =
                |group: &Group| group.numbers.iter().map(|dial| dial.number.clone()).collect();
            groups.map(|group| (numbers(&group), group.ring_ms / 1_000)).collect()
        })
    }

    fn numbers(all: &[&str]) -> Vec<String> {
        all.iter().map(|one| (*one).to_owned()).collect()
    }

    #[test]
    fn a_group_rings_as_it_is_told_and_then_whoever_follows() {
        let (one, two) = (numbers(&["5101"]), numbers(&["5102"]));
        let (last, elsewhere) = (numbers(&["5102", "5103"]), numbers(&["6101"]));
        assert_eq!(
            rung("5104", "5600"),
            [(one, 15), (two.clone(), 15), (last, 20), (elsewhere, 60)]
        );
        assert_eq!(rung("5101", "5600")[0], (two, 15), "nobody is connected with himself");
        let circle = [(numbers(&["5103"]), 20), (numbers(&["5101"]), 20)];
        assert_eq!(rung("5104", "5602"), circle);
    }

    #[test]
    fn callers_of_other_sites_reach_the_members_whoever_follows() {
        with(|plan| {
            let route = plan.lead_into_group("6101", &"5601".parse().unwrap()).unwrap();
            let rung = route.groups.iter().flat_map(|group| &group.numbers);
            let rung: Vec<String> = rung.map(|dial| dial.number.clone()).collect();
            assert_eq!(rung, numbers(&["5102", "5103"]), "6101 follows them, at the third site");
        });
    }

    #[test]
    fn a_group_rings_in_its_hours_and_others_do_at_other_times() {
        let night = NOON.plus_ms(8 * 3_600_000);
        let rung = |now| {
            with_at(now, |plan| {
                let groups = plan.lead("5104", "5604").unwrap().groups;
                groups[0].numbers.iter().map(|dial| dial.number.clone()).collect::<Vec<_>>()
            })
        };
        assert_eq!((rung(NOON), rung(night)), (numbers(&["5101"]), numbers(&["5102", "5103"])));
    }

    #[test]
    fn a_star_code_takes_calls_of_colleagues_and_of_whom_it_names() {
        let takes = |from: &str, code: &str| with(|plan| plan.star_code(from, code));
        let pick_up = |all: &[&str]| Ok(Some(RoutingDecision::PickUp { numbers: numbers(all) }));
        assert_eq!(takes("5101", "**5103"), pick_up(&["5103"]));
        assert_eq!(takes("5101", "*85601"), pick_up(&["5102", "5103"]));
        assert_eq!(takes("5102", "*8"), pick_up(&["5101", "5102", "5102", "5103"]));
        assert_eq!(takes("5101", "**5109").unwrap_err().code, 403, "the commander's");
        assert_eq!(takes("5101", "**5609"), pick_up(&["5103"]));
        assert_eq!(takes("5103", "**5109"), pick_up(&["5109"]), "of his group");
        assert_eq!(takes("5109", "**5101"), pick_up(&["5101"]));
        assert_eq!(takes("5101", "**6101").unwrap_err().code, 403);
        assert_eq!(takes("5101", "**5999").unwrap_err().code, 404);
        let place = |by: &str| Ok(Some(RoutingDecision::Park { place: format!("*7{by}") }));
        assert_eq!((takes("5101", "*7"), takes("5102", "*75101")), (place("5101"), place("5101")));
        assert_eq!(takes("5190", "*8"), Ok(None), "from outside");
        assert_eq!(takes("5411", "*8").unwrap_err().code, 403, "a loudspeaker");
        assert_eq!(takes("5101", "5103"), Ok(None));
    }

    #[test]
    fn the_intercom_speaks_to_telephones_of_the_site() {
        let speaks = |to: &str| with(|plan| plan.star_code("5101", to));
        match speaks("*95103").unwrap().unwrap() {
            RoutingDecision::Call { route, .. } => {
                assert!(route.groups.iter().all(|group| group.kind == GroupKind::Intercom));
            }
            other => panic!("{other:?}"),
        }
        assert_eq!(speaks("*96101").unwrap_err().code, 403);
    }
}
