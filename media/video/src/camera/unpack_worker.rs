//! The process that unpacks the packets of all of a node's cameras. It is confined before their
//! first byte, knows no address and no password, and does not start GStreamer.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufReader, Write};
use std::os::fd::AsFd;
use std::panic::{AssertUnwindSafe, catch_unwind};

use weir_media_rules::camera::pipe::{PipeHead, PipeKind, UnpackOrder};
use weir_media_rules::camera::{SourceUnit, SourceUnpacker, UnpackReport, Unpacked};

const BUFFER_BYTES: usize = 256 << 10;

/// Serves until the node closes the pipe.
///
/// # Errors
/// When a pipe breaks, or the node sends what cannot be read.
pub fn serve_unpacking() -> io::Result<()> {
    // The standard output would write at every byte that looks like the end of a line.
    let mut output = File::from(io::stdout().as_fd().try_clone_to_owned()?);
    let mut frames = Vec::with_capacity(BUFFER_BYTES);
    let mut input = BufReader::with_capacity(BUFFER_BYTES, io::stdin().lock());
    weir_confine::confine(&[], &[]);
    let mut sources: BTreeMap<u32, SourceUnpacker> = BTreeMap::new();
    while let Some((head, body)) = PipeHead::read(&mut input)? {
        match head.kind {
            PipeKind::Ping => head.append_with(&[], &mut frames),
            PipeKind::Message => match serde_json::from_slice(&body)? {
                UnpackOrder::Open(format) => {
                    drop(sources.insert(head.id, SourceUnpacker::new(&format)))
                }
                UnpackOrder::Gap => {
                    sources.get_mut(&head.id).into_iter().for_each(SourceUnpacker::lose)
                }
                UnpackOrder::Close => drop(sources.remove(&head.id)),
            },
            PipeKind::Packet { track } => {
                let Some(source) = sources.get_mut(&head.id) else { continue };
                // A fault of ours that one stream brings out must not end the others.
                let taken =
                    catch_unwind(AssertUnwindSafe(|| source.take(head.at_ns, track, &body)));
                for one in taken.unwrap_or_else(|_| vec![Unpacked::Report(UnpackReport::Damaged)]) {
                    append(head.id, one, &mut frames)?;
                }
            }
            PipeKind::Unit { .. } => {}
        }
        if input.buffer().is_empty() || head.kind == PipeKind::Ping || frames.len() >= BUFFER_BYTES
        {
            output.write_all(&frames)?;
            frames.clear();
        }
    }
    Ok(())
}

fn append(id: u32, unpacked: Unpacked, frames: &mut Vec<u8>) -> io::Result<()> {
    let (kind, at_ns, body) = match unpacked {
        Unpacked::Unit(SourceUnit { kind, codec, at_ns, is_reordered, bytes }) => {
            (PipeKind::Unit { kind, codec, is_reordered }, at_ns, bytes)
        }
        Unpacked::Report(report) => (PipeKind::Message, 0, serde_json::to_vec(&report)?),
    };
    PipeHead { kind, id, at_ns }.append_with(&body, frames);
    Ok(())
}
