//! Bytes and questions that nobody meant well.

use proptest::prelude::*;
use weir_media_rules::video::{Symbol, VideoReport};
use weir_model::cluster::refusal::BilingualText;
use weir_model::codec;

use super::super::{CameraFault, CameraFaultKind, SendMode, SendStatus, VideoAnswer, VideoRequest};
use super::world::World;
use super::*;

fn camera() -> impl Strategy<Value = CameraId> {
    "[a-z]{1,8}".prop_map(|name| CameraId::new(name).unwrap())
}

fn request() -> impl Strategy<Value = VideoRequest> {
    (camera(), any::<u16>(), any::<bool>(), 0..3).prop_map(
        |(camera, stream, behind_satellite, kind)| match kind {
            0 => VideoRequest::Watch { camera, stream, behind_satellite },
            1 => VideoRequest::Renew { camera, stream },
            _ => VideoRequest::Leave { camera, stream },
        },
    )
}

fn answer() -> impl Strategy<Value = VideoAnswer> {
    (any::<u64>(), "\\PC{0,400}", 0..6).prop_map(|(number, words, kind)| {
        let said = BilingualText { zh: words.clone(), en: words };
        let trouble = Some(CameraFault::new(CameraFaultKind::Lost, &said));
        let sends = SendMode::Still { every_ms: number };
        match kind {
            0 => VideoAnswer::Sent { show: SendStatus { sends, trouble } },
            1 => VideoAnswer::Sent { show: SendStatus { sends: SendMode::Moving, trouble: None } },
            2 => VideoAnswer::Follow { node: NodeId(number % 6) },
            3 => VideoAnswer::Gone,
            4 => VideoAnswer::Left,
            _ => VideoAnswer::Refused { why: said },
        }
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn a_question_and_an_answer_are_read_again(request in request(), answer in answer()) {
        let bytes = codec::encode(&request).unwrap();
        prop_assert_eq!(codec::decode::<VideoRequest>(&bytes), Ok(request));
        let bytes = codec::encode(&answer).unwrap();
        prop_assert_eq!(codec::decode::<VideoAnswer>(&bytes), Ok(answer));
    }

    #[test]
    fn any_bytes_are_read_or_refused(
        mut bytes in proptest::collection::vec(any::<u8>(), 0..300),
        kind in 67_u8..69,
    ) {
        let _ = codec::decode::<VideoRequest>(&bytes);
        bytes.splice(0..0, [kind, 1]);
        let _ = codec::decode::<VideoRequest>(&bytes);
        let _ = codec::decode::<VideoAnswer>(&bytes);
    }

    /// Whatever comes from whomever, a viewer elsewhere sees the picture.
    #[test]
    fn strangers_break_nothing(
        datagrams in proptest::collection::vec(
            (1_u64..6, proptest::collection::vec(any::<u8>(), 0..200), 0_u16..2_048), 0..60),
        requests in proptest::collection::vec((1_u64..40, request()), 0..60),
        answers in proptest::collection::vec((0_u64..6, answer()), 0..20),
    ) {
        let mut world = World::new(1);
        let eyes = world.watch(OFFICE);
        for node in [DAM, CENTRE, OFFICE] {
            let director = &mut world.machines.get_mut(&node).unwrap().director;
            for (from, request) in &requests {
                director.handle_request(10, NodeId(*from), request.clone());
            }
            for (id, answer) in &answers {
                director.answered(10, *id, Some(answer.clone()));
            }
            for (from, bytes, number) in &datagrams {
                director.datagram(10, NodeId(*from), bytes);
                let stream = number % 7;
                let symbol = Symbol {
                    stream, seq: *number, block: u32::from(*number), number: *number,
                    symbols: Some(9), symbol_bytes: 16, bytes: vec![1; 16],
                };
                director.datagram(10, NodeId(*from), &symbol.write());
                let report = VideoReport { stream, newest: *number, ..VideoReport::default() };
                director.datagram(10, NodeId(*from), &report.write());
            }
        }
        world.run(1_000);
        world.until(40_000, |world| world.state(eyes) == super::super::WatchState::Moving);
    }
}
