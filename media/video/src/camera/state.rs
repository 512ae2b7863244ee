//! How it stands with a camera, in words for the person who can mend it. It
//! refuses to show GStreamer's own words alone.

use weir_model::cluster::refusal::BilingualText;

/// Whether a camera works, and if not, why.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum CameraState {
    /// The camera is being asked for its picture.
    #[default]
    Connecting,
    Playing,
    /// It was there and went away.
    Lost,
    /// Nobody answers at its address.
    Unreachable,
    /// It accepts the connection, and leaves a request unanswered.
    NoAnswer,
    /// It refuses the name or the password.
    Unauthorized,
    /// It did so too often, and is not asked any more.
    Locked,
    /// It wants a name and a password, and there are none.
    NoLogin,
    /// There are some, for the address that it had.
    OtherHost,
    /// It asks for them in a way that is not known here.
    UnknownProof,
    /// They are right, and not enough.
    Forbidden,
    /// It answers, and knows no such path.
    NoStream,
    /// It has no room for another viewer.
    Busy,
    /// It sends by UDP only.
    NoTcp,
    /// It offers neither H.264 nor H.265.
    Unsupported,
    /// It says no, and why.
    Refused,
    /// It has agreed to play, and no packet comes.
    NoPackets,
    /// Frames come, but none that a decoder can begin with.
    NoKeyFrame,
    /// Its packets hold no frames.
    Damaged,
    /// A frame is longer than any that is passed on.
    TooLong,
    /// It is to call the node, and has not.
    NotPushed,
    /// It called with another key than its own.
    WrongKey,
    /// Its GB/T 28181 device is not registered.
    DeviceOffline,
    /// Its device was invited and did not agree to send.
    DeviceRefuses,
    /// Its device agreed, and its stream does not arrive.
    DeviceSilent,
    /// The worker that unpacks is being replaced.
    Restarting,
    /// This machine cannot make what is wanted of the picture, or no worker starts.
    Broken,
}

/// What is known of a camera at the moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Status {
    pub state: CameraState,
    /// The camera's, GStreamer's or the system's own words, where there are any.
    pub why: String,
    /// It sends B-frames, which viewers by WebRTC get only converted.
    pub is_reordered: bool,
    /// The codec of its sound, if that is not understood.
    pub unknown_sound: Option<String>,
    /// Bits a second that the camera sends, whatever is made of them.
    pub source_bps: u64,
    /// The worker that unpacked it last.
    pub pid: Option<u32>,
}

impl Status {
    /// What a person reads.
    pub fn message(&self) -> BilingualText {
        let why = &self.why;
        let (zh, en) = match self.state {
            CameraState::Connecting => ("正在连接摄像机", "connecting to the camera"),
            CameraState::Playing => ("画面正常", "the picture comes in"),
            CameraState::Lost => (
                "摄像机画面中断，正在自动重连；请检查供电和网线",
                "the camera went away and is being called again; check its power and cable",
            ),
            CameraState::Unreachable => (
                "摄像机离线；请检查其电源、地址和网络",
                "nobody answers at the camera's address; check address, port and network",
            ),
            CameraState::Broken => (
                "本机无法处理画面；请运行 make setup，仍不行则报告",
                "this machine cannot process the picture; run make setup, then report it",
            ),
            CameraState::Restarting => (
                "视频进程正在重启，画面随后自动恢复",
                "the video worker is being restarted; the picture comes back by itself",
            ),
            CameraState::NotPushed => (
                "设备未在推流；请在设备上开始直播，并核对推流地址、密钥和节点的端口",
                "the device is not pushing; start its live stream, and check address, key and the \
                 node's port",
            ),
            CameraState::WrongKey => (
                "设备的推流密钥不对，已拒绝；请与站点节点凭据文件（[cameras] secrets）中的 key 核对",
                "a device pushed with a wrong key and was refused; compare it with the key in the \
                 file that [cameras] secrets names at the site's node",
            ),
            CameraState::Unauthorized
            | CameraState::Locked
            | CameraState::NoLogin
            | CameraState::OtherHost
            | CameraState::UnknownProof
            | CameraState::Forbidden => return login(self.state, why),
            CameraState::DeviceOffline | CameraState::DeviceRefuses | CameraState::DeviceSilent => {
                return BilingualText::read(why);
            }
            _ => setting(self.state),
        };
        if why.is_empty() {
            return BilingualText { zh: zh.into(), en: en.into() };
        }
        let zh = match self.state {
            // What the system says of a connection is in English.
            CameraState::Lost | CameraState::Unreachable | CameraState::Restarting => zh.into(),
            _ => format!("{zh}（{why}）"),
        };
        BilingualText { zh, en: format!("{en} ({why})") }
    }

    /// What could be better about a picture that comes in.
    pub fn remark(&self) -> Option<BilingualText> {
        let sound = self.unknown_sound.as_deref().map(sound_remark);
        let order = self.is_reordered.then(|| BilingualText {
            zh: "画面正常，但摄像机使用了 B 帧，经 WebRTC 观看需要转码；请在摄像机上关闭 B 帧，\
                 或把编码级别（profile）设为 Baseline，延迟更低、更省资源"
                .into(),
            en:
                "moving picture with B-frames, which must be converted for WebRTC; switch them off \
                 at the camera, or set its H.264 profile to Baseline, for less delay and cost"
                    .into(),
        });
        sound.into_iter().chain(order).reduce(|one, other| BilingualText {
            zh: format!("{}。{}", one.zh, other.zh),
            en: format!("{}. Also: {}", one.en, other.en),
        })
    }
}

fn sound_remark(codec: &str) -> BilingualText {
    BilingualText {
        zh: format!(
            "没有声音：不支持摄像机的音频编码 {codec}；请在摄像机上改为 G.711（8 kHz）或 AAC-LC（非 LATM）"
        ),
        en: format!(
            "no sound: the camera's {codec} is not understood; set its audio to G.711 at 8 kHz, or \
             to AAC-LC without LATM"
        ),
    }
}

/// What to do about names and passwords: they are in a file of the camera's own site.
fn login(state: CameraState, why: &str) -> BilingualText {
    let (zh, en) = (
        "请在设置中该摄像机的“密码”里，或在其站点节点的凭据文件（[cameras] secrets）中",
        "under Password in the camera's settings, or else in the file that [cameras] secrets names \
         at its site's node",
    );
    let (zh, en) = match state {
        CameraState::Locked => (
            format!(
                "摄像机三次拒绝了用户名或密码，为免账号被锁，已停止尝试；{zh}核对并重新保存，随后自动重试"
            ),
            format!(
                "the camera refused the name or password three times, and is not asked again lest \
                 it lock the account; correct them {en} and save it, then it is tried again"
            ),
        ),
        CameraState::NoLogin => (
            format!("摄像机要求用户名和密码；{zh}写入，保存后自动生效"),
            format!("the camera wants a name and password; write them {en}, which is read at once"),
        ),
        CameraState::OtherHost => (
            format!(
                "摄像机地址已改为 {why}，而密码是为原地址保存的，没有发出；若新地址无误，请在设置中重新保存密码；\
                 密码在凭据文件（[cameras] secrets）中的，写 host = \"{why}\""
            ),
            format!(
                "the camera's address is now {why}, and the password was saved for another, so it \
                 was not sent; if the address is right, set its password again, or write \
                 host = \"{why}\" beside it in the file that [cameras] secrets names"
            ),
        ),
        CameraState::UnknownProof => (
            format!(
                "摄像机的 RTSP 认证方式（{why}）不受支持；请在摄像机上改为 digest（MD5 或 SHA-256）"
            ),
            format!(
                "the camera's way to ask for a password ({why}) is not supported; set its RTSP \
                 authentication to digest with MD5 or SHA-256"
            ),
        ),
        CameraState::Forbidden => (
            "摄像机上的该用户无权观看；请在摄像机上授予其实时预览权限".into(),
            "that user may not watch; give it the right to live view at the camera".into(),
        ),
        _ => {
            let (mut zh, mut en) = (
                format!("摄像机拒绝了用户名或密码；{zh}改正，保存后自动生效"),
                format!(
                    "the camera refuses the name or password; correct them {en}, which is read at \
                     once"
                ),
            );
            if !why.is_empty() {
                zh += &format!("；若密码无误，请在摄像机上把 RTSP 认证由 {why} 改为 digest（MD5）");
                en += &format!(
                    "; if they are right, set the camera's RTSP authentication to digest with MD5 \
                     instead of {why}"
                );
            }
            (zh, en)
        }
    };
    BilingualText { zh, en }
}

/// What to set at the camera.
fn setting(state: CameraState) -> (&'static str, &'static str) {
    match state {
        CameraState::NoAnswer => (
            "摄像机已连上，但迟迟不应答，正在重试；如持续请减少其观看者，或重启摄像机",
            "the camera accepts the connection and does not answer, so it is asked again; if that \
             lasts, close other viewers or restart it",
        ),
        CameraState::NoStream => (
            "摄像机上没有这个路径；请核对 RTSP 地址",
            "the camera knows no such path; check the RTSP address",
        ),
        CameraState::Busy => (
            "摄像机已无余力再供人观看；请关闭其他观看者，或在摄像机上提高连接数、降低码率",
            "the camera has no room for another viewer; close others, or allow more connections \
             or a lower bit rate at the camera",
        ),
        CameraState::NoTcp => (
            "摄像机不通过 TCP 传送画面；请在摄像机上启用 RTP over RTSP（TCP）",
            "the camera does not send its picture over TCP; enable RTP over RTSP (TCP) there",
        ),
        CameraState::Unsupported => (
            "摄像机的视频编码不受支持；请在摄像机上改为 H.264 或 H.265",
            "the camera's codec is not supported; set it to H.264 or H.265",
        ),
        CameraState::NoPackets => (
            "摄像机同意播放，却没有发来数据；请检查其码流是否启用，或重启摄像机",
            "the camera agreed to play and sends nothing; enable that stream there, or restart it",
        ),
        CameraState::NoKeyFrame => (
            "正在等待关键帧；请在摄像机上关闭 H.265+ 等智能编码，并把 I 帧间隔设为 2 秒",
            "waiting for a key frame; switch off smart coding such as H.265+ at the camera, and \
             set a key frame every 2 s",
        ),
        CameraState::Damaged => (
            "收到的码流无法解析；请在设备上关闭码流加密，并核对编码设置",
            "the stream cannot be unpacked; switch off stream encryption at the device, and check \
             its codec",
        ),
        CameraState::TooLong => (
            "单帧超过 2 MiB；请在设备上降低码率或分辨率",
            "a frame is larger than 2 MiB; lower the bit rate or the resolution at the device",
        ),
        _ => (
            "摄像机拒绝提供画面；请按它给出的原因检查其设置",
            "the camera refuses to give a picture; look at its settings for the reason it gives",
        ),
    }
}
