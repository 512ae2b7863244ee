//! `weir conference`, as it is typed.

use clap::{Subcommand, ValueEnum};
use weir_http::cli::target::Target;

#[derive(Debug, Subcommand)]
pub enum ConferenceCommand {
    /// Conferences under way / 进行中的会商
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Who is in a conference / 查看与会者
    Show {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
    },
    /// Call people of the directory into a conference, outside any plan / 召集会商
    Open {
        #[command(flatten)]
        target: Target,
        /// Three digits, 500 to 599, or `free` / 会商室号，500 至 599；free 为任一空闲会商室
        room: String,
        /// Persons of the directory / 目录中的人员
        #[arg(required_unless_present = "video")]
        members: Vec<String>,
        /// The key that people press to join / 被叫者按此键加入
        #[arg(long)]
        confirm: Option<u8>,
        /// Make it a video meeting, and text each person a link / 开视频会商，并用短信发出各人的链接
        #[arg(long)]
        video: bool,
    },
    /// Mute a person; without a name, everybody but the chair / 静音，不写人名则为主持人以外的所有人
    Mute {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
        /// As `weir conference show` names them / 人员
        who: Option<String>,
    },
    /// Unmute a person; without a name, everybody / 取消静音，不写人名则为所有人
    Unmute {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
        /// As `weir conference show` names them / 人员
        who: Option<String>,
    },
    /// Only the chair speaks / 仅主持人发言
    Lecture {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
        /// Begin or end it / 开始或结束
        #[arg(value_enum)]
        turn: OnOff,
    },
    /// Let nobody else dial in / 锁定，不再允许拨入
    Lock {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
    },
    /// Let people dial in again / 解除锁定
    Unlock {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
    },
    /// Remove a person, until invited again / 移出会商，再次邀请后方可加入
    Remove {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
        /// As `weir conference show` names them / 人员
        who: String,
    },
    /// Invite one more person of the directory / 再邀请一人
    Invite {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
        /// A person of the directory / 目录中的人员
        who: String,
    },
    /// Ring a person again who has not joined / 重呼未加入者
    Redial {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
        /// As `weir conference show` names them / 人员
        who: String,
    },
    /// End it for everybody / 结束会商
    End {
        #[command(flatten)]
        target: Target,
        /// Its number or its id / 会商室号
        room: String,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum OnOff {
    On,
    Off,
}
