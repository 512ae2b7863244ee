//! `[gauges]`: where stations report, and the bureau's hydrological database.

use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::PathBuf;

use anyhow::Context;
use serde::Deserialize;
use weir_gauges::sl323::{DatabaseKind, Login};

use crate::text_file;

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct GaugesConfig {
    /// TCP and UDP, for SL 651; absent: no station reports here.
    pub(crate) listen: Option<SocketAddr>,
    /// A TOML file: `0062310103 = "1A2B"`, and `"*"` for all others. Absent: none is checked.
    pub(crate) passwords: Option<PathBuf>,
    /// What one station may send; absent: 60.
    pub(crate) frames_per_minute: Option<NonZeroU32>,
    pub(crate) database: Option<DatabaseConfig>,
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum DatabaseProduct {
    #[serde(alias = "postgres", alias = "PostgreSQL")]
    Postgresql,
    #[serde(alias = "mariadb", alias = "MySQL")]
    Mysql,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DatabaseConfig {
    kind: DatabaseProduct,
    host: String,
    port: Option<u16>,
    database: String,
    schema: Option<String>,
    user: String,
    /// A file with the password.
    pub(crate) password_file: Option<PathBuf>,
    /// A PEM file with the authority of its certificate; absent: no TLS.
    ca: Option<PathBuf>,
    /// Absent: 30.
    pub(crate) every_s: Option<NonZeroU32>,
}

impl DatabaseConfig {
    /// Its files are read anew each time.
    pub(crate) fn login(&self) -> anyhow::Result<Login> {
        let read = |file: &Option<PathBuf>| file.as_deref().map(text_file::read).transpose();
        let password = read(&self.password_file).context("password_file")?.unwrap_or_default();
        Ok(Login {
            kind: match self.kind {
                DatabaseProduct::Postgresql => DatabaseKind::PostgreSql,
                DatabaseProduct::Mysql => DatabaseKind::MySql,
            },
            host: self.host.clone(),
            port: self.port,
            database: self.database.clone(),
            schema: self.schema.clone(),
            user: self.user.clone(),
            password: password.trim().to_owned(),
            ca: read(&self.ca).context("ca")?,
        })
    }
}
