//! What every kind of database has in common: the login, rows as text, and errors.

use std::collections::BTreeMap;

use tokio_postgres::error::SqlState;
use weir_model::{Text, text};

/// Most rows that one query returns.
pub(super) const ROWS_MAX: usize = 100_000;
/// MySQL's errors for a table and for a column that is not there.
const MYSQL_MISSING: [u16; 2] = [1_146, 1_054];
/// A query ran out of time, waited too long for a lock, or lost a deadlock.
pub(super) const BUSY_STATES: [&str; 6] = ["HYT00", "57014", "55P03", "40001", "40P01", "70100"];
/// The same in MySQL and MariaDB.
pub(super) const MYSQL_BUSY: [u16; 4] = [1_205, 1_213, 1_969, 3_024];

/// By the names of its columns in capitals; without those that are null.
pub(super) type Row = BTreeMap<String, String>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DatabaseKind {
    PostgreSql,
    MySql,
    Odbc,
}

/// It has a password, so it cannot be printed.
pub struct Login {
    pub kind: DatabaseKind,
    pub host: String,
    pub port: Option<u16>,
    /// For ODBC the data source, which has host, port and TLS itself.
    pub database: String,
    pub schema: Option<String>,
    pub user: String,
    pub password: String,
    /// The authority of its certificate, as PEM. `None`: no TLS.
    pub ca: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum DatabaseError {
    #[error("{}", text!(
        [
            (
                "连不上水情数据库，请检查地址和网络",
                "the hydrological database cannot be reached; check its address and the network"
            ),
            ": {what}"
        ],
        what = .0
    ))]
    Unreachable(String),
    #[error("{}", text!(
        [
            (
                "水情数据库拒绝了请求，请检查账号和读权限",
                "the hydrological database refuses; check the login and its right to read"
            ),
            ": {what}"
        ],
        what = .0
    ))]
    Refused(String),
    #[error("{}", text!(
        [
            (
                "水情数据库繁忙或表被锁定，数据将延迟；请联系其管理员",
                "the hydrological database is busy or a table is locked, so values are late; ask \
                 its administrator"
            ),
            ": {what}"
        ],
        what = .0
    ))]
    Busy(String),
    #[error("{}", text!(
        [
            (
                "水情数据库不允许读取 {tables}，其中的数据未入库；请为该账号授予 SELECT 权限",
                "the hydrological database does not let {tables} be read, so their values are \
                 missing; grant the login SELECT on them"
            ),
            ": {why}"
        ],
        why = Text::read(.why)
    ))]
    TablesRefused { tables: String, why: String },
    #[error("{}", text!(
        "数据库中没有 ST_RSVR_R、ST_RIVER_R、ST_PPTN_R 等表，请检查 database 和 schema",
        "the database has no ST_RSVR_R, ST_RIVER_R, ST_PPTN_R or the like; check database and \
         schema"
    ))]
    Missing,
    #[error("{}", text!(
        [
            (
                "ODBC 驱动无法工作，请检查 dsn、/etc/odbc.ini 和驱动的安装",
                "the ODBC driver does not work; check dsn, /etc/odbc.ini and how the driver is \
                 installed"
            ),
            ": {what}"
        ],
        what = .0
    ))]
    Driver(String),
}

impl From<tokio_postgres::Error> for DatabaseError {
    fn from(error: tokio_postgres::Error) -> Self {
        match error.as_db_error() {
            Some(db)
                if [SqlState::UNDEFINED_TABLE, SqlState::UNDEFINED_COLUMN].contains(db.code()) =>
            {
                Self::Missing
            }
            Some(db) if BUSY_STATES.contains(&db.code().code()) => {
                Self::Busy(db.message().to_owned())
            }
            Some(db) => Self::Refused(db.message().to_owned()),
            None => {
                let cause = std::error::Error::source(&error).map(|cause| format!(": {cause}"));
                Self::Unreachable(format!("{error}{}", cause.unwrap_or_default()))
            }
        }
    }
}

impl From<mysql_async::Error> for DatabaseError {
    fn from(error: mysql_async::Error) -> Self {
        match error {
            mysql_async::Error::Server(server) if MYSQL_MISSING.contains(&server.code) => {
                Self::Missing
            }
            mysql_async::Error::Server(server) if MYSQL_BUSY.contains(&server.code) => {
                Self::Busy(server.message)
            }
            mysql_async::Error::Server(server) => Self::Refused(server.message),
            other => Self::Unreachable(other.to_string()),
        }
    }
}
