//! A session through ODBC, seen from the node. The driver runs in a worker process, so one that
//! hangs or crashes ends only the session. The login goes there through a pipe.

mod library;
pub(super) mod worker;

use std::io;
use std::process::Stdio;

use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};

use super::database::{BUSY_STATES, DatabaseError, Login, MYSQL_BUSY, ROWS_MAX, Row};
use super::dialect::Dialect;

/// Address space, of which the program and Oracle's libraries take a good part.
const MEMORY_MAX_BYTES: u64 = 4 << 30;
const LINE_MAX_BYTES: u64 = 16 << 10;
/// A table or a column is not there: by ODBC 3, by ODBC 2, and by PostgreSQL's driver.
const MISSING_STATES: [&str; 6] = ["42S02", "42S22", "S0002", "S0022", "42P01", "42703"];
/// The same and a missing schema in DM, whose driver may give no state of its own.
const DM_MISSING: [i32; 3] = [-2_106, -2_111, -2_103];
/// The same from SQLite's driver, which gives only words.
const SQLITE_MISSING: &str = "no such table";
const SQLITE_BUSY: &str = "database is locked";
/// A server has answered and refuses the login. PostgreSQL's driver gives the state of a server
/// that cannot be reached for it, and others may give a general one. In small letters.
const REFUSAL_WORDS: [&str; 16] = [
    "authentication failed",
    "no password supplied",
    "pg_hba.conf",
    "not permitted to log in",
    "permission denied for database",
    "access denied for user",
    "unknown database",
    "login failed",
    "cannot open database",
    "ora-01017",
    "ora-01045",
    "ora-2800",
    "invalid username",
    "认证失败",
    "登录失败",
    "用户名或密码错误",
];

/// One line of JSON to the worker. It may have a password, so it cannot be printed.
#[derive(Serialize, Deserialize)]
enum WorkerRequest {
    Connect {
        dsn: String,
        user: String,
        password: String,
    },
    /// Only the `columns` are fetched, so text in others cannot fail to be converted.
    Query {
        text: String,
        columns: Vec<String>,
    },
}

/// One line of JSON from the worker.
#[derive(Debug, Serialize, Deserialize)]
enum WorkerAnswer {
    Connected { product: String },
    Row(Row),
    End,
    Failed(Diagnostic),
}

impl WorkerAnswer {
    fn read(line: &[u8]) -> Option<Self> {
        serde_json::from_slice(line).ok()
    }
}

/// `None`: the line is no row.
pub(super) fn answered_row(line: &[u8]) -> Option<Row> {
    let WorkerAnswer::Row(row) = WorkerAnswer::read(line)? else { return None };
    Some(row)
}

/// What the failure in this line means, of connecting and of a query. `None`: it is no failure.
pub(super) fn answered_errors(line: &[u8]) -> Option<[DatabaseError; 2]> {
    let WorkerAnswer::Failed(why) = WorkerAnswer::read(line)? else { return None };
    let text = || why.message.clone();
    Some([why.connect_error(text()), why.query_error(Dialect::Standard, text())])
}

/// Why a call has failed, as ODBC says it.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Diagnostic {
    state: String,
    native: i32,
    message: String,
}

impl Diagnostic {
    fn connect_error(&self, text: String) -> DatabaseError {
        let message = self.message.to_lowercase();
        let is_refused = REFUSAL_WORDS.iter().any(|words| message.contains(words))
            || (message.contains("fatal:") && message.contains("does not exist"));
        match self.state.get(..2) {
            Some("28" | "42") => DatabaseError::Refused(text),
            // unixODBC gives 01000 for a driver that it cannot load.
            Some("IM" | "01") => DatabaseError::Driver(text),
            _ if is_refused => DatabaseError::Refused(text),
            _ => DatabaseError::Unreachable(text),
        }
    }

    fn query_error(&self, dialect: Dialect, text: String) -> DatabaseError {
        let is_missing = MISSING_STATES.contains(&self.state.as_str())
            || (dialect == Dialect::Dm && DM_MISSING.contains(&self.native))
            || self.message.contains(SQLITE_MISSING);
        let is_busy = BUSY_STATES.contains(&self.state.as_str())
            || (dialect == Dialect::MySql && MYSQL_BUSY.map(i32::from).contains(&self.native))
            || self.message.contains(SQLITE_BUSY);
        if is_missing {
            DatabaseError::Missing
        } else if is_busy {
            DatabaseError::Busy(text)
        } else if self.state.starts_with("08") || self.state.starts_with("HYT") {
            DatabaseError::Unreachable(text)
        } else {
            DatabaseError::Refused(text)
        }
    }
}

/// Dropped, the process is killed.
pub(super) struct OdbcSession {
    _worker: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    /// Taken out of what the driver says.
    password: String,
    pub(super) dialect: Dialect,
}

fn ended(error: impl std::fmt::Display) -> DatabaseError {
    DatabaseError::Driver(format!("the driver's process has failed: {error}"))
}

impl OdbcSession {
    fn spawn(login: &Login) -> io::Result<Self> {
        let mut command = Command::new("prlimit");
        command.arg(format!("--as={MEMORY_MAX_BYTES}")).args(["--core=0", "--"]);
        // The file of the program may have been replaced by a newer one.
        command.arg(format!("/proc/{}/exe", std::process::id())).arg("odbc-worker");
        // Drivers find their files by variables of their own, so the environment is passed on.
        // Without this one, Oracle's messages lose their Chinese.
        if std::env::var_os("NLS_LANG").is_none() {
            command.env("NLS_LANG", "AMERICAN_AMERICA.AL32UTF8");
        }
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut worker = command.kill_on_drop(true).spawn()?;
        let pipes = worker.stdin.take().zip(worker.stdout.take());
        let (input, output) = pipes.ok_or_else(|| io::Error::other("no pipes"))?;
        let (output, password) = (BufReader::new(output), login.password.clone());
        Ok(Self { _worker: worker, input, output, password, dialect: Dialect::Standard })
    }

    pub(super) async fn open(login: &Login) -> Result<Self, DatabaseError> {
        let mut session = Self::spawn(login).map_err(|error| {
            DatabaseError::Driver(format!("cannot start prlimit of util-linux: {error}"))
        })?;
        let [dsn, user, password] =
            [&login.database, &login.user, &login.password].map(Clone::clone);
        session.send(&WorkerRequest::Connect { dsn, user, password }).await?;
        session.dialect = match session.answer().await? {
            WorkerAnswer::Connected { product } => Dialect::of_product(&product),
            WorkerAnswer::Failed(why) => {
                return Err(why.connect_error(session.text(&why)));
            }
            WorkerAnswer::Row(_) | WorkerAnswer::End => return Err(ended("an unasked answer")),
        };
        for statement in session.dialect.settings() {
            session.rows(statement, &[]).await?;
        }
        Ok(session)
    }

    /// After a time-out the session has to be dropped.
    pub(super) async fn rows(
        &mut self,
        query: &str,
        columns: &[&str],
    ) -> Result<Vec<Row>, DatabaseError> {
        let columns = columns.iter().map(|name| (*name).to_owned()).collect();
        self.send(&WorkerRequest::Query { text: query.to_owned(), columns }).await?;
        let mut rows = Vec::new();
        loop {
            match self.answer().await? {
                WorkerAnswer::Row(row) if rows.len() < ROWS_MAX => rows.push(row),
                WorkerAnswer::End => return Ok(rows),
                WorkerAnswer::Failed(why) => {
                    return Err(why.query_error(self.dialect, self.text(&why)));
                }
                WorkerAnswer::Row(_) | WorkerAnswer::Connected { .. } => {
                    return Err(ended("an unasked answer"));
                }
            }
        }
    }

    fn text(&self, Diagnostic { state, message, .. }: &Diagnostic) -> String {
        let message = match self.password.is_empty() {
            true => message.clone(),
            false => message.replace(&self.password, "***"),
        };
        format!("{} ({state})", message.split_whitespace().collect::<Vec<_>>().join(" "))
    }

    async fn send(&mut self, request: &WorkerRequest) -> Result<(), DatabaseError> {
        let line = serde_json::to_string(request).map_err(ended)? + "\n";
        self.input.write_all(line.as_bytes()).await.map_err(ended)
    }

    async fn answer(&mut self) -> Result<WorkerAnswer, DatabaseError> {
        let (mut output, mut line) = ((&mut self.output).take(LINE_MAX_BYTES), Vec::new());
        output.read_until(b'\n', &mut line).await.map_err(ended)?;
        WorkerAnswer::read(&line).ok_or_else(|| ended("it has ended without an answer"))
    }
}
