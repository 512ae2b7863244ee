//! What GStreamer may do here. For sounds: open one file, take formats apart,
//! decode audio, encode for loudspeakers. For cameras: decode, and write H.264,
//! JPEG and Opus. For browsers' recordings: take two containers apart.
//! Everything else is taken out of its registry before
//! the first pipeline, so that no playlist, manifest or crafted file can make one
//! reach for a device, another file or the network: there is no element left that
//! could. Refuses to work when something it needs is not
//! installed.

use gstreamer as gst;
use gstreamer::prelude::*;

/// By name: the frame of every pipeline, and the encoders.
const NEEDED: [&str; 15] = [
    "bin",
    "pipeline",
    "filesrc",
    "appsrc",
    "appsink",
    "typefind",
    "decodebin",
    "queue",
    "multiqueue",
    "capsfilter",
    "audioconvert",
    "audioresample",
    "alawenc",
    "mulawenc",
    "avenc_g722",
];

/// By name, all that a camera's units take.
const CAMERAS: [&str; 20] = [
    "bin",
    "pipeline",
    "appsrc",
    "appsink",
    "capsfilter",
    "avdec_h264",
    "avdec_h265",
    "avdec_vp8",
    "videoconvert",
    "videoscale",
    "videoflip",
    "x264enc",
    "jpegenc",
    "aacparse",
    "avdec_aac",
    "alawdec",
    "mulawdec",
    "audioconvert",
    "audioresample",
    "opusenc",
];

const RECORDINGS: [&str; 6] = ["bin", "pipeline", "appsrc", "appsink", "matroskademux", "qtdemux"];

#[derive(Debug, thiserror::Error)]
pub(crate) enum FenceError {
    #[error("GStreamer 无法启动（{0}）/ GStreamer does not start ({0})")]
    Start(String),
}

/// What a process is for; never more than one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProcessPurpose {
    Sounds,
    Cameras,
    Recordings,
}

/// Done before the first line comes: it takes as long as the rest of a start.
pub(crate) fn start() -> Result<(), FenceError> {
    gst::init().map_err(|error| FenceError::Start(error.to_string()))?;
    // A plug-in that once failed to load, for lack of memory perhaps, stays out of GStreamer's list
    // until its file changes. Without the list the next process looks at all of them again.
    if missing().is_some()
        && let Some(list) = std::env::var_os("GST_REGISTRY")
    {
        let _mostly_there = std::fs::remove_file(list);
    }
    Ok(())
}

pub(crate) fn close(purpose: ProcessPurpose) {
    let registry = gst::Registry::get();
    for factory in registry.features(gst::ElementFactory::static_type()) {
        let stays =
            factory.downcast_ref::<gst::ElementFactory>().is_some_and(|factory| match purpose {
                ProcessPurpose::Sounds => stays(factory),
                ProcessPurpose::Cameras => CAMERAS.contains(&factory.name().as_str()),
                ProcessPurpose::Recordings => RECORDINGS.contains(&factory.name().as_str()),
            });
        if !stays {
            registry.remove_feature(&factory);
        }
    }
}

/// Which of [`NEEDED`] is not there; asked when something failed, for a reason
/// that a person can act on.
pub(crate) fn missing() -> Option<&'static str> {
    NEEDED.into_iter().find(|name| gst::ElementFactory::find(name).is_none())
}

fn stays(factory: &gst::ElementFactory) -> bool {
    if NEEDED.contains(&factory.name().as_str()) {
        return true;
    }
    let class = factory.metadata("klass").unwrap_or_default();
    let has = |word: &str| class.split('/').any(|part| part == word);
    // An adaptive demuxer fetches what its manifest names; one for the network
    // opens sockets. A source may open anything.
    if has("Adaptive") || has("Network") || has("Source") || has("Sink") || has("Hardware") {
        return false;
    }
    has("Demuxer") || has("Parser") || (has("Decoder") && has("Audio"))
}
