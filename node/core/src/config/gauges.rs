//! `[gauges]`: where stations report, and the bureau's hydrological database.

use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::PathBuf;

use anyhow::{Context, ensure};
use serde::Deserialize;
use weir_gauges::sl323::{DatabaseKind, Login};
use weir_model::text;

use crate::text_file;

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GaugesConfig {
    /// TCP and UDP, for SL 651; absent: no station reports here.
    pub listen: Option<SocketAddr>,
    /// A TOML file: `0062310103 = "1A2B"`, and `"*"` for all others. Absent: none is checked.
    pub passwords: Option<PathBuf>,
    /// What one station may send; absent: 60.
    pub frames_per_minute: Option<NonZeroU32>,
    pub database: Option<DatabaseConfig>,
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum DatabaseProduct {
    #[serde(alias = "postgres", alias = "PostgreSQL")]
    Postgresql,
    #[serde(alias = "mariadb", alias = "MySQL")]
    Mysql,
    #[serde(alias = "ODBC")]
    Odbc,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DatabaseConfig {
    kind: DatabaseProduct,
    host: Option<String>,
    port: Option<u16>,
    database: Option<String>,
    /// For ODBC: the name of a data source, in place of `host`, `port`, `database` and `ca`.
    dsn: Option<String>,
    schema: Option<String>,
    user: String,
    /// A file with the password.
    pub(crate) password_file: Option<PathBuf>,
    /// A PEM file with the authority of its certificate; absent: no TLS.
    pub ca: Option<PathBuf>,
    /// Absent: 30.
    pub every_s: Option<NonZeroU32>,
}

impl DatabaseConfig {
    /// The database, or the ODBC data source.
    fn name(&self) -> anyhow::Result<String> {
        if matches!(self.kind, DatabaseProduct::Odbc) {
            ensure!(
                self.host.is_none()
                    && self.port.is_none()
                    && self.database.is_none()
                    && self.ca.is_none(),
                text!(
                    "用 ODBC 时，请把 host、port、database 和 ca 写在 /etc/odbc.ini 的数据源中",
                    "with ODBC, put host, port, database and ca into the data source in \
                     /etc/odbc.ini"
                )
            );
            return self.dsn.clone().context(text!(
                "请用 dsn 写明 /etc/odbc.ini 中的数据源",
                "name a data source of /etc/odbc.ini as dsn"
            ));
        }
        ensure!(
            self.dsn.is_none(),
            text!("写了 dsn 就须写 kind = \"odbc\"", "dsn needs kind = \"odbc\"")
        );
        let name = self.host.as_ref().and(self.database.clone());
        name.context(text!(
            "请写明数据库的 host 和 database",
            "give the database's host and database"
        ))
    }

    /// Its files are read anew each time.
    pub fn login(&self) -> anyhow::Result<Login> {
        let read = |file: &Option<PathBuf>| file.as_deref().map(text_file::read).transpose();
        let password = read(&self.password_file).context("password_file")?.unwrap_or_default();
        Ok(Login {
            kind: match self.kind {
                DatabaseProduct::Postgresql => DatabaseKind::PostgreSql,
                DatabaseProduct::Mysql => DatabaseKind::MySql,
                DatabaseProduct::Odbc => DatabaseKind::Odbc,
            },
            host: self.host.clone().unwrap_or_default(),
            port: self.port,
            database: self.name()?,
            schema: self.schema.clone(),
            user: self.user.clone(),
            password: password.trim().to_owned(),
            ca: read(&self.ca).context("ca")?,
        })
    }
}
