//! The command line: noun and verb, the same words as the API.

pub(crate) mod check;
pub(crate) mod doctor;
mod manual;
pub(crate) mod run;
#[cfg(test)]
mod tests;

use std::path::PathBuf;

use clap::{Parser, Subcommand};
use weir_admin::cli::cluster::{BoardCommand, LinkCommand, TokenCommand};
use weir_admin::cli::directory_args::{ApplyArgs, DirectoryCommand, PhoneBookCommand};
use weir_admin::cli::kit;
use weir_admin::cli::member::MemberCommand;
use weir_admin::cli::node::NodeCommand;
use weir_admin::cli::person::PersonCommand;
use weir_admin::cli::rehearse::RehearseCommand;
use weir_admin::cli::secret::SecretCommand;
use weir_admin::cli::upgrade::UpgradeCommand;
use weir_backup::cli::backup_args::BackupCommand;
use weir_backup::cli::{copy_args, recovery_args};
use weir_cameras::cli::camera::CameraCommand;
use weir_duty::cli::alarm::{AlarmCommand, EmergencyCommand};
use weir_duty::cli::duty_args;
use weir_exchange::cli::call::CallCommand;
use weir_exchange::cli::conference_args::ConferenceCommand;
use weir_exchange::cli::telephone_args::TelephoneCommand;
use weir_exchange::cli::trunk::TrunkCommand;
use weir_exchange::cli::voicemail_args::VoicemailCommand;
use weir_exchange::cli::{queue_args, talk_args};
use weir_http::cli::target::{ConfigArg, Printing, Target};
use weir_http::cli::values::{ProfileArg, RoleArg};
use weir_incidents::cli::incident_args;
use weir_incidents::cli::journal_args::JournalCommand;
use weir_messages::cli::{fax_args, message_args};
use weir_orders::cli::{gate_order_args, response_args};
use weir_plans::cli::plan_args::PlanCommand;
use weir_plans::cli::sound::SoundCommand;
use weir_plans::cli::{page_args, voice_args};
use weir_recordings::cli::recording_args::RecordingCommand;
use weir_water::cli::water_args;

use self::check::ConfigCommand;

/// Weir 堰: dispatch for flood command / 防汛指挥调度集群
#[derive(Debug, Parser)]
#[command(version)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Found a cluster: this node becomes its first voter / 建立集群
    Init {
        #[command(flatten)]
        config: ConfigArg,
        /// Timing: lan up to 20 ms between voters, wan up to 100 ms / 投票节点间时延，lan 20 毫秒内，wan
        /// 100 毫秒内
        #[arg(long, value_enum, default_value = "wan")]
        profile: ProfileArg,
        #[command(flatten)]
        printing: Printing,
    },
    /// Join a cluster with a token / 用令牌加入集群
    Join {
        #[command(flatten)]
        config: ConfigArg,
        /// From `weir token create` / 令牌
        #[arg(long, env = "WEIR_TOKEN", hide_env_values = true)]
        token: String,
        /// voter only where the token allows it, and on a terrestrial link / 投票节点或学习节点
        #[arg(long, value_enum, default_value = "learner")]
        role: RoleArg,
        /// Join again after a restore, with all that the stopped node has stored
        /// / 集群恢复后重新加入，保留本节点的全部数据
        #[arg(long)]
        keep_data: bool,
        #[command(flatten)]
        printing: Printing,
    },
    /// The node's file / 节点配置文件
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Run this node / 运行本节点
    Run {
        #[command(flatten)]
        config: ConfigArg,
    },
    /// Decodes audio for this node, in a process of its own / 音视频进程
    #[command(hide = true)]
    MediaWorker,
    /// Opens a workbook for this node, in a process of its own / 工作簿进程
    #[command(hide = true)]
    SheetWorker,
    /// Runs a fax for this node, in a process of its own / 传真进程
    #[command(hide = true)]
    FaxWorker,
    /// Runs an ODBC driver for this node, in a process of its own / ODBC 进程
    #[command(hide = true)]
    OdbcWorker,
    /// Writes man pages and completions into a folder, for packages / 生成手册页与补全
    #[command(hide = true)]
    Manual {
        /// Where they go / 写入的目录
        folder: PathBuf,
    },
    /// How the cluster looks from this node / 查看状态
    Status {
        #[command(flatten)]
        target: Target,
    },
    /// What is wrong with this node and its site, and what to do / 体检
    ///
    /// Exit code 1: something does not work. Warnings alone leave it at 0.
    Doctor {
        #[command(flatten)]
        target: Target,
    },
    /// One-time tokens for nodes that join / 加入令牌
    #[command(subcommand)]
    Token(TokenCommand),
    /// Nodes of the cluster / 节点成员
    #[command(subcommand)]
    Member(MemberCommand),
    /// Stop a node, replace it, or recover a cluster / 节点停机、更换与恢复
    #[command(subcommand)]
    Node(NodeCommand),
    /// Which nodes run a new program, and using its data format / 集群升级
    #[command(subcommand)]
    Upgrade(UpgradeCommand),
    /// Bring the directory to what a file says / 按文件更新目录
    Apply(ApplyArgs),
    /// The directory as a file, and who changed it / 目录的导出与历史
    #[command(subcommand)]
    Directory(DirectoryCommand),
    /// People from and to Excel or CSV / 通讯录的导入与导出
    #[command(subcommand)]
    PhoneBook(PhoneBookCommand),
    /// Passwords of people who sign in / 人员密码
    #[command(subcommand)]
    Person(PersonCommand),
    /// The duty board / 值班白板
    #[command(subcommand)]
    Board(BoardCommand),
    /// Plans: launch, look, answer, stop / 预案
    #[command(subcommand)]
    Plan(PlanCommand),
    /// Play a recording or a text in zones of one site, outside any plan / 单独广播
    Page(page_args::PageArgs),
    /// Calls of this site / 通话
    #[command(subcommand)]
    Call(CallCommand),
    /// Conferences of this site / 会商
    #[command(subcommand)]
    Conference(ConferenceCommand),
    /// Cameras and their state / 摄像机
    #[command(subcommand)]
    Camera(CameraCommand),
    /// Telephones of this site, and where their calls go / 话机与呼叫转移
    #[command(subcommand)]
    Telephone(TelephoneCommand),
    /// Messages that callers have left at this site / 语音信箱中的留言
    #[command(subcommand)]
    Voicemail(VoicemailCommand),
    /// Copies of this site's settings, recordings, voicemail, faxes and pictures / 本站数据的副本
    #[command(subcommand)]
    Copy(copy_args::CopyCommand),
    /// Faxes that the site sends and receives / 收发传真
    #[command(subcommand)]
    Fax(fax_args::FaxCommand),
    /// Talk groups, radios and bridges / 通话组、电台与桥接
    #[command(subcommand)]
    Talk(talk_args::TalkCommand),
    /// Emergency kits: a node, a radio gateway and a camera in a case / 应急箱
    #[command(subcommand)]
    Kit(kit::KitCommand),
    /// Queues of the hotline, and their agents / 热线队列与坐席
    #[command(subcommand)]
    Queue(queue_args::QueueCommand),
    /// Recordings of calls and conferences / 通话与会商录音
    #[command(subcommand)]
    Recording(RecordingCommand),
    /// What is wrong, until somebody has seen it / 告警
    #[command(subcommand)]
    Alarm(AlarmCommand),
    /// Shifts, the duty log, hand-overs and roll calls / 值班、值班日志、交接班与查岗点名
    #[command(subcommand)]
    Duty(duty_args::DutyCommand),
    /// What a site has back after a lost disk / 更换磁盘后的恢复与核实
    #[command(subcommand)]
    Recovery(recovery_args::RecoveryCommand),
    /// Emergency mode of a site / 战时模式
    #[command(subcommand)]
    Emergency(EmergencyCommand),
    /// Lines to carriers and other exchanges / 外线
    #[command(subcommand)]
    Trunk(TrunkCommand),
    /// Passwords of telephones and loudspeakers / 设备密码
    #[command(subcommand)]
    Secret(SecretCommand),
    /// Sounds that plans play, and which nodes have them / 音频
    #[command(subcommand)]
    Sound(SoundCommand),
    /// The natural voice that speaks texts instead of espeak-ng / 自然语音
    #[command(subcommand)]
    Voice(voice_args::VoiceCommand),
    /// What happened, and proof of it / 日志
    #[command(subcommand)]
    Journal(JournalCommand),
    /// Incidents, their timelines and reports / 事件、时间线与报告
    #[command(subcommand)]
    Incident(incident_args::IncidentCommand),
    /// Gauging stations, their limits and estimates / 测站、限值与估算
    #[command(subcommand)]
    Station(water_args::StationCommand),
    /// Water levels, flows and rain / 水位、流量与雨量数据
    #[command(subcommand)]
    Reading(water_args::ReadingCommand),
    /// Gate orders, from the draft to the report / 调度令
    #[command(subcommand)]
    Order(gate_order_args::GateOrderCommand),
    /// Levels of emergency response / 应急响应
    #[command(subcommand)]
    Response(response_args::ResponseCommand),
    /// Public warnings / 预警
    #[command(subcommand)]
    Warning(response_args::WarningCommand),
    /// SMS, e-mail, group chats, webhooks, and texts or orders by fax / 短信、邮件等消息
    #[command(subcommand)]
    Message(message_args::MessageCommand),
    /// All that this node keeps, in one encrypted file / 备份与恢复
    #[command(subcommand)]
    Backup(BackupCommand),
    /// A fault on purpose, marked as a drill and over by itself / 故障演练
    #[command(subcommand)]
    Rehearse(RehearseCommand),
    /// Drills on the emulated link / 链路演练
    #[command(subcommand)]
    Link(LinkCommand),
}
