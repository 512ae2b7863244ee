//! Rooms of two sites, one audio link between them.

use weir_media_rules::sip::sdp::PayloadKind;

use super::*;
use crate::rtp::local_participant::{LocalParticipant, MixerFrame};
use crate::rtp::mixer::event::ParticipantKind;
use crate::rtp::mixer::{Mixer, MixerInput, Room};

struct Place {
    room: Room,
    _audio_link_seat: MixerInput,
    _person_seat: MixerInput,
    person: LocalParticipant,
    audio_link: AudioChannel,
    heard: Vec<i16>,
    mixes: Box<dyn FnMut()>,
}

impl Place {
    fn new(sites: &Sites, site: usize) -> Self {
        let (mixer, mixes) = Mixer::without_threads();
        let room = mixer.room(500).unwrap();
        let (_audio_link_seat, line) =
            room.add_local(1, ParticipantKind::RemoteSite, Some(PayloadKind::Pcma)).unwrap();
        let (_person_seat, person) = room.add_local(2, ParticipantKind::Person, None).unwrap();
        let audio_link = sites.audio_links[site].open_line(NODES[1 - site], line).unwrap();
        assert_eq!(audio_link.address(), None);
        let (heard, mixes) = (Vec::new(), Box::new(mixes));
        Self { room, _audio_link_seat, _person_seat, person, audio_link, heard, mixes }
    }

    fn hum(&self, hz: f64, n: u64) {
        let mut samples = [0; 160];
        samples.iter_mut().zip(n * 160..).for_each(|(to, at)| *to = tone(hz, at));
        let _ = self.person.to_room.try_send(MixerFrame::Linear(samples));
    }

    fn listen(&mut self) {
        (self.mixes)();
        while let Ok(MixerFrame::Linear(samples)) = self.person.from_room.try_recv() {
            self.heard.extend(samples);
        }
    }
}

/// Somebody hums in one room for two seconds; then all are silent for two.
fn a_hum_crosses(link: SitePath, road: Road) {
    let (sites, mut clock) = Sites::new(road, link);
    let mut places = [0, 1].map(|site| Place::new(&sites, site));
    for site in [0, 1] {
        let theirs = places[1 - site].audio_link.channel();
        places[site].audio_link.join(theirs, TelephoneAudio { event_type: None, ..PCMA }, None);
    }
    let mut before = 0;
    let sent = |sites: &Sites| sites.audio_links.iter().map(|one| one.stats().frames_sent).sum();
    clock.every_tick(240, |n| {
        if (10..110).contains(&n) {
            places[0].hum(440.0, n);
        }
        if n == 160 {
            before = sent(&sites);
        }
        places.iter_mut().for_each(Place::listen);
    });
    let (span, missing) = windows(440.0, &places[1].heard);
    assert!(span >= 85 && missing <= 60, "{span} windows, {missing} of 1,000 missing");
    let (echo, _) = windows(440.0, &places[0].heard);
    assert_eq!(echo, 0, "who hums does not hear himself");
    let after: u64 = sent(&sites);
    assert!(after <= before + 2, "silence costs nothing: {} frames", after - before);
    assert_eq!(places[0].room.participants(), 2);
}

#[test]
fn a_room_hears_the_other_over_a_cable() {
    a_hum_crosses(SitePath::Terrestrial, Road::default());
}

#[test]
fn a_room_hears_the_other_over_a_satellite() {
    a_hum_crosses(SATELLITE, Road { delay_ms: 300, loss_ppm: 0 });
}

#[test]
fn a_conference_speaks_pcma_only() {
    let (sites, mut clock) = Sites::new(Road::default(), SitePath::Terrestrial);
    let place = Place::new(&sites, 0);
    place.audio_link.join(1, PCMU, None);
    clock.every_tick(1, |_| {});
    assert_eq!(place.audio_link.stats().refused, 1);
}
