//! The packets of one source become units. The time of each packet's arrival is an argument.

use super::assembler::{Assembler, Unpacked};
use super::flv::{FLV_VIDEO, FlvReader};
use super::format::SourceFormat;
use super::rtp::RtpReader;

#[derive(Debug)]
enum ContainerReader {
    Rtp(Vec<RtpReader>),
    Flv(FlvReader),
}

#[derive(Debug)]
pub struct SourceUnpacker {
    reader: ContainerReader,
    assembler: Assembler,
}

impl SourceUnpacker {
    pub fn new(format: &SourceFormat) -> Self {
        let mut assembler = Assembler::default();
        let reader = match format {
            SourceFormat::Rtp { tracks, is_ordered } => {
                let reader = |track| RtpReader::new(track, *is_ordered, &mut assembler);
                ContainerReader::Rtp(tracks.iter().map(reader).collect())
            }
            SourceFormat::Flv => ContainerReader::Flv(FlvReader::default()),
        };
        Self { reader, assembler }
    }

    /// Packets were left out. FLV has no numbers that would show it.
    pub fn lose(&mut self) {
        self.assembler.lose();
    }

    /// What a packet completes. A malformed one is skipped; if no others come, that is reported.
    pub fn take(&mut self, now_ns: u64, track: u8, packet: &[u8]) -> Vec<Unpacked> {
        let into = &mut self.assembler;
        match &mut self.reader {
            ContainerReader::Rtp(readers) => {
                if let Some(reader) = readers.get_mut(usize::from(track)) {
                    into.arrive(now_ns, reader.codec.has_pictures());
                    reader.take(now_ns, packet, into);
                }
            }
            ContainerReader::Flv(reader) => {
                into.arrive(now_ns, track == FLV_VIDEO);
                reader.take(track, packet, into);
            }
        }
        std::mem::take(&mut into.out)
    }
}
