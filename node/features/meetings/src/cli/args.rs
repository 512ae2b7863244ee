//! The arguments of `weir meeting`.

use clap::{Args, Subcommand};
use weir_guests::link::LinkWay;
use weir_http::cli::target::Target;
use weir_model::id::RecordId;

#[derive(Debug, Args)]
pub struct OneMeeting {
    /// The meeting's id, or its room's number / 会商编号或会商室号
    pub(super) meeting: String,
    #[command(flatten)]
    pub(super) target: Target,
}

#[derive(Debug, Subcommand)]
pub enum MeetingCommand {
    /// Running and past video meetings / 进行中和已结束的视频会商
    List {
        #[command(flatten)]
        target: Target,
    },
    /// One meeting: its people, lobby and links / 一个会商的人员、等候者和链接
    Show(OneMeeting),
    /// Give a running conference pictures / 为进行中的会商开启视频
    Open {
        #[command(flatten)]
        one: OneMeeting,
        /// Send its members no links / 不给成员发短信链接
        #[arg(long)]
        no_links: bool,
    },
    /// Let a guest in / 准许来宾入会
    Admit {
        #[command(flatten)]
        one: OneMeeting,
        /// The guest's id in the lobby / 等候者的编号
        guest: RecordId,
    },
    /// Turn a guest away / 拒绝来宾入会
    Refuse {
        #[command(flatten)]
        one: OneMeeting,
        /// The guest's id in the lobby / 等候者的编号
        guest: RecordId,
    },
    /// Mute somebody / 将某人静音
    Mute {
        #[command(flatten)]
        one: OneMeeting,
        /// The member / 成员
        who: String,
        /// Let them speak again / 取消静音
        #[arg(long)]
        off: bool,
    },
    /// Show somebody large, whoever speaks / 固定某人的画面
    Pin {
        #[command(flatten)]
        one: OneMeeting,
        /// The member; without one the speaker is large again / 成员；不写则恢复跟随发言人
        who: Option<String>,
    },
    /// Show a camera or a screen to all; with neither, stop / 展示摄像头或屏幕；都不写则结束展示
    Present {
        #[command(flatten)]
        one: OneMeeting,
        /// A camera's or field unit's id / 摄像头或单兵的编号
        #[arg(long, conflicts_with = "screen")]
        camera: Option<String>,
        /// The member whose screen it is / 共享屏幕的成员
        #[arg(long, value_name = "WHO")]
        screen: Option<String>,
    },
    /// Put somebody out / 将某人移出会商
    Remove {
        #[command(flatten)]
        one: OneMeeting,
        /// The member / 成员
        who: String,
    },
    /// End the meeting and its conference / 结束会商
    End(OneMeeting),
    /// Issue a personal link, and print its address / 签发个人链接并显示其地址
    Link {
        #[command(flatten)]
        one: OneMeeting,
        /// What an outsider is called / 外部来宾的称呼
        #[arg(required_unless_present = "holder")]
        name: Option<String>,
        /// Its holder in the directory / 目录中的持有人
        #[arg(long = "person", value_name = "PERSON")]
        holder: Option<String>,
        /// Through an edge, or on this site's Wi-Fi / 经边缘网关，或经本站 Wi-Fi
        #[arg(long, value_enum, default_value = "edge")]
        way: LinkWay,
        /// On Wi-Fi: this node as mobiles reach it / 经 Wi-Fi 时手机访问本节点的地址
        #[arg(long, value_name = "https://HOST")]
        origin: Option<String>,
    },
    /// Send a meeting's link by SMS / 用短信发送会商链接
    Sms {
        #[command(flatten)]
        one: OneMeeting,
        /// The link's id / 链接编号
        link: RecordId,
        /// The number; by default the person's / 手机号码，默认为持有人的
        to: Option<String>,
    },
    /// Revoke a link, and end its seat / 撤销链接并使其持有人离会
    Revoke {
        #[command(flatten)]
        one: OneMeeting,
        /// The link's id / 链接编号
        link: RecordId,
    },
}
