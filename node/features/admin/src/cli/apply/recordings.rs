//! Recordings that a directory file names, and that lie beside it. Weir knows them by their
//! hashes and finds these out by itself; a hash that somebody wrote is held against the file.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use weir_consensus::blob::HASHED_MAX_BYTES;
use weir_http::cli::client::Client;
use weir_http::tr;
use weir_model::directory::{AudioFile, Directory, Recording};
use weir_model::id::Hash;
use weir_model::text;
use weir_plans::api::sounds::Uploaded;

pub(crate) fn all(directory: &Directory) -> impl Iterator<Item = &Recording> {
    directory.audio.values().filter_map(|audio| audio.recording.as_ref())
}

fn beside(file: &Path, recording: &Recording) -> PathBuf {
    file.parent().unwrap_or(Path::new(".")).join(&recording.path)
}

/// `None`: it does not lie there.
fn bytes(path: &Path) -> Result<Option<Vec<u8>>> {
    let cannot = || text!("读不到录音 {path}", "cannot read {path}", path = path.display());
    let length = match std::fs::metadata(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        about => about.with_context(cannot)?.len(),
    };
    let most = HASHED_MAX_BYTES as u64;
    ensure!(
        length <= most,
        text!(
            "录音 {path} 有 {length} 字节，最多 {most} 字节；请转成单声道或 FLAC",
            "{path} is {length} bytes long, more than the {most} allowed; make it mono or FLAC",
            path = path.display()
        )
    );
    std::fs::read(path).map(Some).with_context(cannot)
}

/// Gives a hash to every recording that has none: that of the file, or, where that is not at
/// hand, what the cluster has under the same name.
pub(crate) fn hash(file: &Path, wanted: &mut Directory, now: &Directory) -> Result<()> {
    for (id, audio) in &mut wanted.audio {
        let Some(recording) = &mut audio.recording else { continue };
        let path = beside(file, recording);
        let known = now.audio.get(id).and_then(|audio: &AudioFile| audio.recording.as_ref());
        if recording.sha256 != Recording::UNHASHED {
            warn_if_replaced(&path, recording, known);
            continue;
        }
        recording.sha256 = match (bytes(&path)?, known) {
            (Some(bytes), _) => Hash::of_file(&bytes),
            (None, Some(known)) if known.path == recording.path => known.sha256,
            (None, _) => anyhow::bail!(text!(
                "没有录音 {path}；请把它放在目录文件旁边",
                "there is no {path}; put it beside the directory file",
                path = path.display()
            )),
        };
    }
    Ok(())
}

/// Somebody put another recording there and left the hash of the old one.
fn warn_if_replaced(path: &Path, recording: &Recording, known: Option<&Recording>) {
    let is_known = known.is_some_and(|known| known.sha256 == recording.sha256);
    let found = bytes(path).ok().flatten().filter(|_| is_known);
    if found.is_some_and(|bytes| Hash::of_file(&bytes) != recording.sha256) {
        eprintln!(
            "{}",
            tr!(
                "警告：录音 {path} 已换，但目录文件中的 sha256 仍是原录音的，播放的也是原录音；\
                 删去 sha256 即用新录音",
                "warning: {path} is another recording now, but its sha256 is that of the old one, \
                 which goes on playing; remove the sha256 to use the new one",
                path = path.display()
            )
        );
    }
}

/// Recordings lie beside the directory file that names them. `None`: it does not, but the
/// cluster had it before, and whoever changes something else need not have it at hand.
fn at_hand(file: &Path, recording: &Recording, is_known: bool) -> Result<Option<Vec<u8>>> {
    let path = beside(file, recording);
    let found = match bytes(&path) {
        Ok(None) if !is_known => {
            anyhow::bail!(text!("没有录音 {path}", "there is no {path}", path = path.display()))
        }
        Err(error) if !is_known => return Err(error),
        found => found.ok().flatten(),
    };
    let is_right = found.as_ref().is_none_or(|bytes| Hash::of_file(bytes) == recording.sha256);
    ensure!(
        is_right || is_known,
        text!(
            "录音 {path} 与目录文件中的 sha256 不符；请删去 sha256，由 weir 计算",
            "{path} is not what its sha256 says; remove the sha256, weir finds it out",
            path = path.display()
        )
    );
    Ok(found.filter(|_| is_right))
}

pub(crate) async fn upload(
    client: &Client<'_>,
    file: &Path,
    recording: &Recording,
    is_known: bool,
) -> Result<()> {
    if let Some(bytes) = at_hand(file, recording, is_known)? {
        let path = format!("/api/v1/recordings/{}", recording.sha256);
        let Uploaded { .. } = client
            .put(&path, bytes.into())
            .await
            .with_context(|| text!("录音 {path}", "recording {path}", path = recording.path))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{Lang, Record};
    use weir_model::id::{AudioId, Hash};

    use super::*;

    /// A directory file's folder with one recording in it.
    fn folder(name: &str) -> PathBuf {
        let folder = std::env::temp_dir().join(format!("weir-{name}-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(folder.join("here"), "sound").unwrap();
        folder
    }

    fn naming(path: &str, sha256: Hash) -> Directory {
        let recording = Some(Recording { path: path.into(), sha256 });
        let id = AudioId::new("a").unwrap();
        let mut directory = Directory::default();
        let text = "Leave".into();
        directory.put_record(Record::Audio(AudioFile { id, lang: Lang::En, text, recording }));
        directory
    }

    #[test]
    fn a_recording_replaced_under_the_same_name_is_a_change() {
        let folder = folder("replaced");
        let file = folder.join("directory.toml");
        let hashed = |now: &Directory, path: &str| {
            let mut wanted = naming(path, Recording::UNHASHED);
            hash(&file, &mut wanted, now).map(|()| wanted).map_err(|error| error.to_string())
        };
        let first = hashed(&Directory::default(), "here").unwrap();
        assert_eq!(all(&first).next().unwrap().sha256, Hash::of_file(b"sound"));
        assert_eq!(first.diff(&hashed(&first, "here").unwrap()), []);
        std::fs::write(folder.join("here"), "another sound").unwrap();
        assert_eq!(first.diff(&hashed(&first, "here").unwrap()).len(), 1);
        // It need not lie beside the file for ever.
        std::fs::remove_file(folder.join("here")).unwrap();
        assert_eq!(first.diff(&hashed(&first, "here").unwrap()), []);
        let refused = hashed(&first, "gone").unwrap_err();
        assert!(refused.contains("gone") && refused.contains("请把它放在"), "{refused}");
        std::fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn only_a_new_recording_has_to_lie_beside_the_file() {
        let folder = folder("recordings");
        let found = |name: &str, sha256: Hash, is_known: bool| {
            let recording = Recording { path: name.into(), sha256 };
            let bytes = at_hand(&folder.join("directory.toml"), &recording, is_known);
            bytes.map(|bytes| bytes.is_some()).map_err(drop)
        };
        let (right, other) = (Hash::of_file(b"sound"), Hash([7; 32]));
        assert_eq!([found("here", right, false), found("here", right, true)], [Ok(true); 2]);
        assert_eq!(found("here", other, true), Ok(false), "it has changed since");
        assert_eq!(found("here", other, false), Err(()), "it is another one");
        assert_eq!([found("gone", right, true), found("gone", right, false)], [Ok(false), Err(())]);
        std::fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn a_recording_that_is_too_long_is_named_with_the_limit_and_a_remedy() {
        let folder = folder("long");
        let long = std::fs::File::create(folder.join("long.wav")).unwrap();
        // Sparse: it takes no room.
        long.set_len(HASHED_MAX_BYTES as u64 + 1).unwrap();
        let refused = bytes(&folder.join("long.wav")).unwrap_err().to_string();
        for part in ["long.wav", "268435456", "FLAC", "请转成"] {
            assert!(refused.contains(part), "{part}: {refused}");
        }
        std::fs::remove_dir_all(&folder).unwrap();
    }
}
