//! The problems that only this crate's routes answer with.

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::text;

pub(crate) fn camera_unknown(camera: &str) -> Problem {
    let detail = text!(
        "目录中没有摄像机 {camera}；请刷新后重选",
        "the directory has no camera {camera}; reload and choose"
    );
    let title = text!("摄像机不存在", "no such camera");
    Problem::new(StatusCode::NOT_FOUND, "camera-unknown", title, detail)
}

pub(crate) fn viewer_unknown(viewer: &str) -> Problem {
    let detail = text!("没有观看会话 {viewer}，可能已结束", "no viewer {viewer}; it may be over");
    Problem::new(
        StatusCode::NOT_FOUND,
        "viewer-unknown",
        text!("会话不存在", "no such viewer"),
        detail,
    )
}

pub(crate) fn no_still(camera: &str) -> Problem {
    let detail = text!(
        "摄像机 {camera} 暂无静止画面；链路带宽不足时才有，动态画面请用 WHEP",
        "camera {camera} has no still yet: there are some while the link is thin; moving pictures \
         come by WHEP"
    );
    Problem::new(StatusCode::NOT_FOUND, "no-still", text!("暂无静止画面", "no still"), detail)
}

pub(crate) fn no_pictures() -> Problem {
    let detail = text!(
        "本节点不向浏览器提供画面；请在配置中加 [webrtc]",
        "this node shows no pictures; give it [webrtc]"
    );
    Problem::new(StatusCode::CONFLICT, "no-pictures", text!("不提供画面", "no pictures"), detail)
}
