//! Why a browser's offer is not answered, in words that say what to do.

use weir_model::text;

#[derive(Debug, thiserror::Error)]
pub enum OfferError {
    #[error("{}", text!(
        "没有画面 {what}，请刷新页面",
        "there is no picture {what}; load the page again",
        what = .0
    ))]
    NoPicture(String),
    #[error("{}", text!(
        "会话描述过长，请换用其他浏览器",
        "the offer is longer than 64 kB; use another browser"
    ))]
    TooLong,
    #[error("{}", text!(
        [
            (
                "无法读懂浏览器的会话描述，请刷新页面",
                "the browser's offer cannot be read; load the page again"
            ),
            ": {what}"
        ],
        what = .0
    ))]
    Broken(String),
    #[error("{}", text!(
        "会话描述不接收视频，请刷新页面",
        "the offer does not ask for video (a=recvonly); load the page again"
    ))]
    NoVideo,
    #[error("{}", text!(
        "此客户端的 WebRTC 没有 H.264；请用 /api/v1/cameras/live.mp4 观看",
        "this client's WebRTC has no H.264 (42e01f, packetization-mode=1); watch by \
         /api/v1/cameras/live.mp4 instead"
    ))]
    NoH264,
    #[error("{}", text!(
        "此浏览器既不能播放 VP8 也不能播放 H.264；请换用 Chrome、Edge、Firefox 或 Safari",
        "this browser plays neither VP8 nor H.264; use Chrome, Edge, Firefox or Safari"
    ))]
    NoSlotCodec,
    #[error("{}", text!(
        "推流的会话描述中没有 H.264、H.265 或 VP8 视频；请在设备上改用其中一种编码",
        "the offer sends no video in H.264, H.265 or VP8; set the device to one of them"
    ))]
    NothingPushed,
    #[error("{}", text!(
        "会话描述不含双向语音，请允许使用麦克风后刷新页面",
        "the offer has no sound both ways (a=sendrecv); allow the microphone, then load the page \
         again"
    ))]
    NoAudio,
    #[error("{}", text!(
        "浏览器不支持 Opus 语音，请换用 Chrome、Edge、Firefox 或 Safari",
        "the browser offers no Opus; use Chrome, Edge, Firefox or Safari"
    ))]
    NoOpus,
    #[error("{}", text!(
        "观看人数已达上限（{number}），请稍后再试",
        "as many viewers as this node serves ({number}) are watching; try again later",
        number = .0
    ))]
    Full(usize),
    #[error("{}", text!(
        "节点正忙，请稍后再试",
        "too many are beginning to watch; try again in a moment"
    ))]
    Busy,
    #[error("{}", text!(
        "视频服务已停止，请检查节点是否正在关闭",
        "viewers are not served any more; see whether the node is shutting down"
    ))]
    Stopped,
}
