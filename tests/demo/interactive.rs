//! The demo on a terminal: it says where things are and what to try, stays up,
//! starts a node again that somebody killed, and replaces r3's disk when asked. Refuses
//! to do anything to the cluster by itself.

use std::time::Duration;

use anyhow::Result;
use tokio::time::{Instant, MissedTickBehavior, interval};

use crate::place::{COMMANDER, HQ1, HTTPS, ORANGE_PLAN, PLACES, R3, R5, RED_PLAN, SIP};
use crate::process::program;
use crate::recipes::{natural_voice, recipes};
use crate::say::say;
use crate::stage::Stage;

/// Long enough to see what the others do without it.
const AWAY: Duration = Duration::from_secs(20);
const LOOK: Duration = Duration::from_millis(500);

/// Until it is interrupted from outside.
pub(crate) async fn stay(stage: &mut Stage) -> Result<()> {
    if let Some(program) = natural_voice() {
        stage.use_voice(program).await?;
    }
    say(&welcome(stage)?);
    let mut fallen: [Option<Instant>; 5] = [None; 5];
    let mut ticks = interval(LOOK);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        stage.fakes.still_run()?;
        // A node that is away is started first; the switch waits for it.
        if fallen.iter().all(Option::is_none)
            && std::fs::remove_file(stage.nodes[R3].disk_switch()).is_ok()
        {
            replace_disk(stage).await;
        }
        for (node, fallen) in stage.nodes.iter_mut().zip(&mut fallen) {
            let (name, away) = (node.name(), AWAY.as_secs());
            if node.fell()? {
                say(&format!(
                    "{name} 已停止，{away} 秒后重新启动 / is gone; started again in {away} s"
                ));
                *fallen = Some(Instant::now());
            }
            if fallen.is_some_and(|since| since.elapsed() >= AWAY) {
                *fallen = None;
                node.spawn()?;
                let pid = node.pid().unwrap_or_default();
                say(&format!("{name} 已重新启动 / runs again (pid {pid})"));
            }
        }
    }
}

async fn replace_disk(stage: &mut Stage) {
    say("正在给 r3 换空盘 / r3 gets an empty disk: weir node replace r3, weir join …");
    match stage.replace_disk().await {
        Ok(()) => {
            say("r3 已用新盘运行，正在取回数据 / r3 runs on its new disk and fetches its data")
        }
        Err(error) => say(&format!("换盘未完成 / the disk was not replaced: {error:#}")),
    }
}

fn welcome(stage: &Stage) -> Result<String> {
    let weir = program("weir")?;
    let weir = weir.display();
    let open_to = stage.terms.open_to;
    // Not of hq1: that is the node which dies in step 2.
    let (console, exchange) = (PLACES[R3].seen(HTTPS, open_to), PLACES[HQ1].seen(SIP, open_to));
    let socket = |at: usize| stage.nodes[at].api().socket().display().to_string();
    let (r3, r5) = (socket(R3), socket(R5));
    let leader = stage.nodes[HQ1].pid().unwrap_or_default();
    let (password, (phone, secret)) = (&stage.password, &stage.phone);
    let also = PLACES.iter().filter(|place| place.name != PLACES[R3].name);
    let also = also.map(|place| format!("{} https://{}", place.name, place.at(HTTPS)));
    let also = also.collect::<Vec<_>>().join("  ");
    let (r3_site, r5_site) = (PLACES[R3].site, PLACES[R5].site);
    let recipes = recipes(stage)?;
    let open = match open_to {
        Some(address) => format!(
            "对局域网开放 r3 的控制台和 hq1 的话机 / r3's console and hq1's telephones are open to the \
             LAN at {address}"
        ),
        None => {
            let command = std::env::var("DEMO_COMMAND").unwrap_or_else(|_| "make demo".into());
            format!(
                "仅本机可达；LISTEN=本机地址 {command} 对局域网开放 / this machine only; \
                 LISTEN=its-address {command} opens it to the LAN"
            )
        }
    };
    Ok(format!(
        "\n五个节点已就绪 / Five nodes are up: hq1 rc1 r3, and r4 r5 behind emulated satellites\n\
         {open}\n\n\
         控制台 console    https://{console}   （自签证书，请在浏览器中选择继续 / self-signed: tell the \
         browser to go on）\n\
         \x20                 {also}\n\
         登录 sign in      {COMMANDER}   {password}\n\
         话机 SIP account  {phone}@{exchange}  UDP/TCP   {secret}\n\n\
         试一试 Things to try\n\
         1  红色预警响彻青峰三区（17 个喇叭），在控制台中 / sound the red warning, in the console:\n\
         \x20  在哪个站点启动 {r3_site} → {RED_PLAN} 启动 → 输入 {r3_site} → 启动 · 实战\n\
         \x20  Launch at {r3_site} → {RED_PLAN} Start → type {r3_site} → Start for real\n\
         \x20  或用命令 / or by command:\n\
         \x20  {weir} plan start {RED_PLAN} --site {r3_site} --mode real \\\n\
         \x20    --as {COMMANDER} -s {r3}\n\
         2  广播当中杀死领导节点：广播不停，20 秒后它自动重启 / kill the leader meanwhile: the page goes \
         on, and the node is back in 20 s:\n\
         \x20  kill -9 {leader}\n\
         3  切断云岭水库：其控制台显示 LOCAL MODE，别处显示断联；再恢复 / cut {r5_site} off: its console \
         says LOCAL MODE, the others that it is cut off; heal it:\n\
         \x20  {weir} link cut -s {r5}\n\
         \x20  {weir} link heal -s {r5}\n\
         4  橙色预案：值班员被呼叫、会商、短信，控制台看会商和画面 / the orange plan: people are rung, meet \
         in a conference, messages leave; see it and the cameras in the console:\n\
         \x20  {weir} plan start {ORANGE_PLAN} --site {r3_site} --mode real \\\n\
         \x20    --as {COMMANDER} -s {r3}\n\
         {recipes}\n\n\
         Ctrl-C 结束 / ends it"
    ))
}
