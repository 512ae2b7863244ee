//! An exported recording as somebody without Weir finds it: unpacked by `tar`, summed by
//! `sha256sum`, and its WAV file read channel by channel.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::hearing::tone;
use crate::phones::Wave;
use crate::program::run;

/// An exported recording, unpacked and checked without Weir.
pub struct Exported {
    pub folder: PathBuf,
    pub left: Wave,
    pub right: Wave,
    /// The hashes of the recording's parts.
    pub hashes: Vec<String>,
}

impl Exported {
    /// # Errors
    /// When it is no archive, or a part is not named by its SHA-256.
    pub async fn unpack(file: &Path) -> Result<Self> {
        let folder = file.with_extension("unpacked");
        std::fs::create_dir_all(&folder)?;
        run("tar", [Path::new("-xf"), file, Path::new("-C"), &folder]).await?.ended_with(0)?;
        let mut hashes = Vec::new();
        for entry in std::fs::read_dir(&folder)? {
            let path = entry?.path();
            if path.extension().is_some_and(|end| end == "part") {
                let hash = path.file_stem().context("no name")?.to_string_lossy().into_owned();
                let summed = run("sha256sum", [&path]).await?.ended_with(0)?.out;
                ensure!(summed.starts_with(&hash), "{summed}");
                hashes.push(hash);
            }
        }
        let sound = folder.join("recording.wav");
        let (left, bytes) = (Wave::load(&sound)?, std::fs::read(&sound)?);
        let frames = bytes.get(44..).unwrap_or_default().as_chunks::<4>().0;
        let samples = frames.iter().map(|[_, _, low, high]| i16::from_le_bytes([*low, *high]));
        let right = Wave { rate: left.rate, samples: samples.collect() };
        Ok(Self { folder, left, right, hashes })
    }

    /// For how long each channel holds a tone by itself: left, and right.
    pub fn seconds_of(&self, hz: u32) -> [f64; 2] {
        [&self.left, &self.right].map(|wave| tone(&wave.samples, wave.rate, hz.into()).seconds)
    }
}
