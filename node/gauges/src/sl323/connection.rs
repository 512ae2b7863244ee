//! One read-only session with any kind of database. All values come as text.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use mysql_async::prelude::Queryable;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_postgres::SimpleQueryMessage;
use tokio_postgres::config::SslMode;
use tokio_postgres::error::SqlState;
use tokio_postgres_rustls::MakeRustlsConnect;

use super::dialect::Dialect;
use super::odbc::OdbcSession;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// A process is started and a driver loaded first.
const ODBC_CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
const QUERY_TIMEOUT: Duration = Duration::from_secs(60);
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
    #[error(
        "连不上水情数据库，请检查地址和网络 / the hydrological database cannot be reached; check its address and \
         the network: {0}"
    )]
    Unreachable(String),
    #[error(
        "水情数据库拒绝了请求，请检查账号和读权限 / the hydrological database refuses; check the login and its right \
         to read: {0}"
    )]
    Refused(String),
    #[error(
        "水情数据库繁忙或表被锁定，数据将延迟；请联系其管理员 / the hydrological database is busy or a table is \
         locked, so values are late; ask its administrator: {0}"
    )]
    Busy(String),
    #[error(
        "水情数据库不允许读取 {tables}，其中的数据未入库；请为该账号授予 SELECT 权限 / the hydrological database \
         does not let {tables} be read, so their values are missing; grant the login SELECT on \
         them: {why}"
    )]
    TablesRefused { tables: String, why: String },
    #[error(
        "数据库中没有 ST_RSVR_R、ST_RIVER_R、ST_PPTN_R 等表，请检查 database 和 schema / the database has no \
         ST_RSVR_R, ST_RIVER_R, ST_PPTN_R or the like; check database and schema"
    )]
    Missing,
    #[error(
        "ODBC 驱动无法工作，请检查 dsn、/etc/odbc.ini 和驱动的安装 / the ODBC driver does not work; check dsn, \
         /etc/odbc.ini and how the driver is installed: {0}"
    )]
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

pub(super) enum Connection {
    PostgreSql { client: tokio_postgres::Client, _driver: JoinSet<()> },
    MySql(mysql_async::Conn),
    Odbc(Box<OdbcSession>),
}

fn late(_: tokio::time::error::Elapsed) -> DatabaseError {
    DatabaseError::Unreachable("no answer in time".into())
}

async fn postgresql(login: &Login) -> Result<Connection, DatabaseError> {
    let (mut roots, pem) =
        (rustls::RootCertStore::empty(), login.ca.as_deref().unwrap_or_default());
    roots.add_parsable_certificates(CertificateDer::pem_slice_iter(pem.as_bytes()).flatten());
    let tls = rustls::ClientConfig::builder_with_provider(Arc::new(
        rustls::crypto::ring::default_provider(),
    ));
    let tls = tls
        .with_safe_default_protocol_versions()
        .map_err(|error| DatabaseError::Unreachable(error.to_string()))?;
    let tls = MakeRustlsConnect::new(tls.with_root_certificates(roots).with_no_client_auth());
    let mut config = tokio_postgres::Config::new();
    config.host(&login.host).port(login.port.unwrap_or(5_432)).dbname(&login.database);
    config.user(&login.user).password(&login.password).application_name("weir");
    config.ssl_mode(if login.ca.is_some() { SslMode::Require } else { SslMode::Disable });
    let ((client, connection), mut driver) = (config.connect(tls).await?, JoinSet::new());
    // Its error reaches whoever waits for an answer.
    driver.spawn(async move { drop(connection.await) });
    client.batch_execute(&Dialect::PostgreSql.settings().join("; ")).await?;
    Ok(Connection::PostgreSql { client, _driver: driver })
}

async fn mysql(login: &Login) -> Result<Connection, DatabaseError> {
    let tls = login.ca.clone().map(|pem| {
        let tls = mysql_async::SslOpts::default().with_disable_built_in_roots(true);
        tls.with_root_certs(vec![pem.into_bytes().into()])
    });
    let options = mysql_async::OptsBuilder::default()
        .ip_or_hostname(&login.host)
        .tcp_port(login.port.unwrap_or(3_306))
        .prefer_socket(false)
        .db_name(Some(&login.database))
        .user(Some(&login.user))
        .pass(Some(&login.password))
        .ssl_opts(tls)
        .init(Dialect::MySql.settings().to_vec());
    Ok(Connection::MySql(mysql_async::Conn::new(options).await?))
}

fn postgresql_row(message: &SimpleQueryMessage) -> Option<Row> {
    let SimpleQueryMessage::Row(row) = message else { return None };
    let cell = |(at, column): (usize, &tokio_postgres::SimpleColumn)| {
        Some((column.name().to_uppercase(), row.try_get(at).ok()??.to_owned()))
    };
    Some(row.columns().iter().enumerate().filter_map(cell).collect())
}

fn mysql_row(row: mysql_async::Row) -> Row {
    let cell = |(at, column): (usize, &mysql_async::Column)| {
        let mysql_async::Value::Bytes(bytes) = row.as_ref(at)? else { return None };
        Some((column.name_str().to_uppercase(), String::from_utf8_lossy(bytes).into_owned()))
    };
    row.columns_ref().iter().enumerate().filter_map(cell).collect()
}

impl Connection {
    pub(super) async fn open(login: &Login) -> Result<Self, DatabaseError> {
        match login.kind {
            DatabaseKind::PostgreSql => timeout(CONNECT_TIMEOUT, postgresql(login)).await,
            DatabaseKind::MySql => timeout(CONNECT_TIMEOUT, mysql(login)).await,
            DatabaseKind::Odbc => {
                let open = async { Ok(Self::Odbc(Box::new(OdbcSession::open(login).await?))) };
                timeout(ODBC_CONNECT_TIMEOUT, open).await
            }
        }
        .map_err(late)?
    }

    pub(super) fn dialect(&self) -> Dialect {
        match self {
            Self::PostgreSql { .. } => Dialect::PostgreSql,
            Self::MySql(_) => Dialect::MySql,
            Self::Odbc(session) => session.dialect,
        }
    }

    /// The rows have at least those of `columns` that the table has.
    pub(super) async fn rows(
        &mut self,
        query: &str,
        columns: &[&str],
    ) -> Result<Vec<Row>, DatabaseError> {
        let rows = async {
            Ok(match self {
                Self::PostgreSql { client, .. } => {
                    client.simple_query(query).await?.iter().filter_map(postgresql_row).collect()
                }
                Self::MySql(connection) => connection.query_map(query, mysql_row).await?,
                Self::Odbc(session) => session.rows(query, columns).await?,
            })
        };
        timeout(QUERY_TIMEOUT, rows).await.map_err(late)?
    }
}
