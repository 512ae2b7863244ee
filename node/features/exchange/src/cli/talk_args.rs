//! The arguments of `weir talk`.

use clap::{Args, Subcommand};
use weir_http::cli::target::Target;

#[derive(Debug, Args)]
pub struct OneTalkGroup {
    #[command(flatten)]
    pub target: Target,
    /// The talk group's number / 通话组号码
    pub group: String,
}

#[derive(Debug, Args)]
pub struct OneTalkCall {
    #[command(flatten)]
    pub target: Target,
    /// As `weir talk calls` shows it / 呼叫编号，见 weir talk calls
    pub id: String,
}

#[derive(Debug, Args)]
pub struct NewMembers {
    #[command(flatten)]
    pub target: Target,
    /// What consoles call it / 名称
    #[arg(long)]
    pub name: Option<String>,
    /// Telephones, radios, people or numbers outside; in a bridge also talk groups /
    /// 话机、电台、人员或外线号码，桥接还可以是通话组
    #[arg(required = true)]
    pub members: Vec<String>,
}

#[derive(Debug, Args)]
pub struct ChangedMembers {
    #[command(flatten)]
    pub call: OneTalkCall,
    /// Their numbers / 成员号码
    #[arg(required = true)]
    pub members: Vec<String>,
}

#[derive(Debug, Subcommand)]
pub enum TalkCommand {
    /// Talk groups, who speaks, and radios / 通话组、讲话人和电台
    List(Target),
    /// The members of one group / 一个通话组的成员
    Show(OneTalkGroup),
    /// Ring all members of a group / 组呼
    Call(OneTalkGroup),
    /// Ring the members of all groups at your sites, satellite telephones included /
    /// 全呼：呼叫所辖站点各通话组的成员，含卫星电话
    AllCall(Target),
    /// Ring a group, and report who answers / 点名
    RollCall {
        #[command(flatten)]
        group: OneTalkGroup,
        /// How long it waits, 60 unless given / 等待秒数，默认 60
        #[arg(long)]
        wait_s: Option<u32>,
    },
    /// Open a temporary group / 建立临时组
    Open(NewMembers),
    /// Connect radios, telephones and groups; telephones speak without pressing * /
    /// 桥接电台、电话和通话组，话机无须按 * 即可讲话
    Bridge(NewMembers),
    /// Add members to a call, or ring them again / 加入成员或重新呼叫
    Add(ChangedMembers),
    /// Take members out of a call / 移出成员
    Remove(ChangedMembers),
    /// End a call, a temporary group or a bridge / 结束呼叫、临时组或桥接
    End(OneTalkCall),
    /// The latest calls / 最近的呼叫
    Calls(Target),
    /// One call, with the report of a roll call / 一次呼叫及点名结果
    Report(OneTalkCall),
}
