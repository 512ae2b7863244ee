//! What headquarters reaches outside the cluster: an SMS provider, an IMS carrier and, where its
//! driver is installed, a bureau's database. The scripts in `tests/receivers` play them.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::{Value, json};
use weir_tests::program::run;

use crate::api::Api;
use crate::crew::PYTHON;
use crate::process::{Order, Process};
use crate::wait::until;

/// The password of the provider's account and of the line.
pub(crate) const SECRET: &str = "demo-outside";
/// The file of ODBC data sources, in the nodes' folder.
pub(crate) const DATA_SOURCES: &str = "odbc.ini";
/// No telephone has this address: a node knows a carrier's calls by it.
const CARRIER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 20);
const ODBC_DRIVERS: &str = "/etc/odbcinst.ini";
const ADMINISTRATOR: &str = "shen.lu";
/// The robot 值班群.
const ROBOT_PATH: &str = "/api/v1/outlets/robot:%E5%80%BC%E7%8F%AD%E7%BE%A4";
const START_TIMEOUT: Duration = Duration::from_secs(15);

pub(crate) struct Outside {
    pub(crate) carrier: SocketAddr,
    /// The bureau's SQLite file; `None` without the ODBC driver.
    pub(crate) database: Option<PathBuf>,
    /// For the file of headquarters' node.
    pub(crate) tables: String,
    robot_url: String,
    ledger: PathBuf,
    /// The provider refuses messages while this file exists.
    no_balance: PathBuf,
    _process: Process,
}

/// The path of a script in `tests/receivers`.
pub(crate) fn script(name: &str) -> Result<PathBuf> {
    Ok(std::path::absolute(Path::new("tests/receivers").join(name))?)
}

impl Outside {
    /// The ledger goes into `evidence`, and what the node reads into `folder`.
    pub(crate) async fn start(evidence: &Path, folder: &Path) -> Result<Self> {
        let ledger = evidence.join("outside.ledger");
        let process = Process::start(Order {
            program: Path::new(PYTHON),
            // -B: no compiled files beside the scripts.
            args: vec![
                "-B".into(),
                script("outside.py")?.into(),
                CARRIER.to_string().into(),
                SECRET.into(),
                folder.into(),
            ],
            env: Vec::new(),
            log: &ledger,
        })?;
        let ports = until("the provider and the carrier listen", START_TIMEOUT, async || {
            let started = entries(&ledger, "start")?.pop();
            started.with_context(|| format!("see {}", ledger.display()))
        })
        .await?;
        let port = serde_json::from_value(ports["carrier"].clone())?;
        let carrier = SocketAddr::new(CARRIER.into(), port);
        let secret = folder.join("outside.secret");
        std::fs::write(&secret, SECRET)?;
        let mut tables = format!(
            "[sms]\nprovider = \"aliyun\"\nurl = \"http://127.0.0.1:{}\"\naccount = \"test-id\"\n\
             token = {secret:?}\nsign = \"青澜防汛\"\n\
             [[sms.template]]\nid = \"T1\"\nchars = 20\nshorten = true\n\
             variables = [\"site={{site}}\", \"text={{text}}\", \"more={{text}}\"]\n\
             [[sms.template]]\nid = \"T2\"\nchars = 160\ntopics = [\"message\"]\n\
             variables = [\"text={{text}}\"]\n",
            ports["sms"]
        );
        let database = make_database(folder).await?;
        if database.is_some() {
            tables += &format!(
                "[gauges.database]\nkind = \"odbc\"\ndsn = \"rwdb\"\nuser = \"weir\"\n\
                 password_file = {secret:?}\nevery_s = 5\n"
            );
        }
        Ok(Self {
            carrier,
            database,
            tables,
            robot_url: format!("http://127.0.0.1:{}/send?key={SECRET}", ports["robot"]),
            ledger,
            no_balance: folder.join("no-balance"),
            _process: process,
        })
    }

    /// The administrator sets up and tests a group robot for two sites, both from headquarters.
    pub(crate) async fn set_up_robots(&self, hq1: &Api) -> Result<()> {
        let setup = json!({ "settings": { "kind": "wecom", "url": self.robot_url } });
        for site in ["HQ", "R3"] {
            let [set, test] = ["", "/test"].map(|end| format!("{ROBOT_PATH}{end}?site={site}"));
            until("a robot is set up", START_TIMEOUT, async || {
                hq1.put(&set, ADMINISTRATOR, &setup).await?;
                hq1.post::<Value>(&test, Some(ADMINISTRATOR), &json!({})).await
            })
            .await?;
        }
        Ok(())
    }

    pub(crate) fn refuse_sms(&self, refuses: bool) -> std::io::Result<()> {
        match refuses {
            true => std::fs::write(&self.no_balance, ""),
            false => std::fs::remove_file(&self.no_balance),
        }
    }

    /// What `aliyun` or `carrier` has written down so far.
    pub(crate) fn taken(&self, by: &str) -> Result<Vec<Value>> {
        entries(&self.ledger, by)
    }
}

/// Python's error output goes into the same file, so lines that are not JSON are skipped.
fn entries(ledger: &Path, by: &str) -> Result<Vec<Value>> {
    let text = std::fs::read_to_string(ledger)?;
    let all = text.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    Ok(all.filter(|entry| entry["by"] == by).collect())
}

async fn make_database(folder: &Path) -> Result<Option<PathBuf>> {
    if !std::fs::read_to_string(ODBC_DRIVERS).is_ok_and(|all| all.contains("[SQLite3]")) {
        return Ok(None);
    }
    let file = folder.join("rwdb.sqlite");
    let words = [script("bureau.py")?, file.clone()];
    run(PYTHON, words).await?.ended_with(0)?;
    let source = format!("[rwdb]\nDriver = SQLite3\nDatabase = {}\n", file.display());
    std::fs::write(folder.join(DATA_SOURCES), source)?;
    Ok(Some(file))
}
