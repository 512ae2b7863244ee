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
        "本节点不提供 WebRTC 画面；请在配置中加 [webrtc]",
        "this node has no WebRTC for pictures; give it [webrtc]"
    );
    Problem::new(StatusCode::CONFLICT, "no-pictures", text!("不提供画面", "no pictures"), detail)
}

pub(crate) fn no_snapshot(camera: &str) -> Problem {
    let detail = text!(
        "摄像机 {camera} 暂无画面；原因见 weir camera list",
        "camera {camera} gives no picture now; weir camera list says why"
    );
    Problem::new(StatusCode::NOT_FOUND, "no-still", text!("暂无静止画面", "no still"), detail)
}

pub(crate) fn push_refused() -> Problem {
    let detail = text!(
        "摄像机编号或推流密钥不对；请推到其所在站点的节点，并以密钥作为 Bearer 令牌",
        "the camera's id or key is wrong; push to the node of its site, with the key as the bearer \
         token"
    );
    Problem::new(
        StatusCode::UNAUTHORIZED,
        "push-refused",
        text!("推流被拒", "push refused"),
        detail,
    )
}

pub(crate) fn no_ice_restart() -> Problem {
    let detail =
        text!("不支持 ICE 重启；请重新建立会话", "ICE cannot be restarted; open a new session");
    let title = text!("不支持 ICE 重启", "no ICE restart");
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "no-ice-restart", title, detail)
}

pub(crate) fn other_node() -> Problem {
    let detail = text!(
        "本站点的画面目前由另一节点接收；请稍后再试，或请调度员另发链接",
        "another node of this site takes pictures now; try again later, or ask the dispatcher for \
         a new link"
    );
    let title = text!("本节点不接收画面", "this node takes no pictures");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "other-node", title, detail)
}
