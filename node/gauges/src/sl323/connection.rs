//! One read-only session with any kind of database. All values come as text.

use std::sync::Arc;
use std::time::Duration;

use mysql_async::prelude::Queryable;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_postgres::SimpleQueryMessage;
use tokio_postgres::config::SslMode;
use tokio_postgres_rustls::MakeRustlsConnect;

use super::database::{DatabaseError, DatabaseKind, Login, Row};
use super::dialect::Dialect;
use super::odbc::OdbcSession;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// A process is started and a driver loaded first.
const ODBC_CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
const QUERY_TIMEOUT: Duration = Duration::from_secs(60);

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
