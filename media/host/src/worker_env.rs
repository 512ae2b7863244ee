//! What a media worker gets of the node's environment, which may hold secrets, and which plug-ins
//! its GStreamer looks at. Refuses to hand on any variable that is not named here.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use tokio::process::Command;

/// Where programs and libraries are, no more.
const INHERITED: [&str; 6] =
    ["PATH", "LANG", "LD_LIBRARY_PATH", "GST_DEBUG", "GST_PLUGIN_PATH", "GST_PLUGIN_SYSTEM_PATH"];
/// The plug-ins that workers need: pipelines, every container and codec of sounds, cameras. To list
/// plug-ins GStreamer runs them all in a process of its own, `gst-plugin-scanner`, and waits for it
/// without a time-out. Others open devices and begin threads there, and one that crashes can leave
/// that process hanging.
const PLUGINS: &str = "coreelements,typefindfunctions,playback,app,libav,\
    audioconvert,audioresample,audioparsers,rawparse,alaw,mulaw,\
    asf,avi,dv,flv,icydemux,id3demux,apetag,isomp4,matroska,ogg,realmedia,auparse,wavparse,\
    a52dec,amrnb,amrwbdec,dvdlpcmdec,flac,mpg123,opus,sid,speex,vorbis,wavpack,\
    rtp,videoconvertscale,videoconvert,videoscale,videofilter,x264,jpeg";
const SET: [(&str, &str); 3] = [
    ("GST_PLUGIN_LOADING_WHITELIST", PLUGINS),
    // No desktop's settings.
    ("GSETTINGS_BACKEND", "memory"),
    // Or every thread of a pipeline takes 64 MiB of address space.
    ("MALLOC_ARENA_MAX", "2"),
];

/// The worker works in this folder, which is there.
pub fn prepare(command: &mut Command, folder: &Path) {
    let inherited = INHERITED.iter().filter_map(|&name| Some((name, std::env::var_os(name)?)));
    command
        .current_dir(folder)
        .env_clear()
        .envs(inherited)
        .envs(SET)
        .env("TMPDIR", folder)
        .env("GST_REGISTRY", plugin_list(folder, |name| std::env::var_os(name)));
}

/// Plug-ins are the machine's, so all workers of a user share their list: one that finds none looks
/// at every plug-in, which takes twenty times as long as the rest of its start. Without a home it
/// lies beside the work.
fn plugin_list(folder: &Path, env: impl Fn(&str) -> Option<OsString>) -> PathBuf {
    let folder_in = |name| env(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let cache = folder_in("XDG_CACHE_HOME").or_else(|| Some(folder_in("HOME")?.join(".cache")));
    cache.map_or_else(|| folder.to_owned(), |cache| cache.join("weir")).join("plug-ins.bin")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(home: &[(&str, &str)]) -> PathBuf {
        let env = |name: &str| {
            let found = home.iter().find(|(known, _)| *known == name);
            found.map(|(_, value)| OsString::from(value))
        };
        plugin_list(Path::new("/var/lib/weir/cameras"), env)
    }

    #[test]
    fn workers_of_one_user_share_the_list_of_plugins() {
        let home = ("HOME", "/srv/li");
        assert_eq!(list(&[home]), Path::new("/srv/li/.cache/weir/plug-ins.bin"));
        let cache = ("XDG_CACHE_HOME", "/tmp/cache");
        assert_eq!(list(&[home, cache]), Path::new("/tmp/cache/weir/plug-ins.bin"));
        for nowhere in [&[][..], &[("HOME", "")]] {
            assert_eq!(list(nowhere), Path::new("/var/lib/weir/cameras/plug-ins.bin"));
        }
    }
}
