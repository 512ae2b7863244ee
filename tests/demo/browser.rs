//! A browser of the demo's own: signs in over HTTPS and looks at the overview as
//! the console does.

use std::net::SocketAddr;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use hyper::Method;

use crate::api::Overview;

/// An HTTPS client that signs in and reads the overview as the console does.
pub(crate) struct Browser(weir_tests::browser::Browser);

impl Browser {
    /// Signs in; `certificate` is the file that the node keeps.
    pub(crate) async fn sign_in(
        to: SocketAddr,
        certificate: &Path,
        person: &str,
        password: &str,
    ) -> Result<Self> {
        let mut browser = weir_tests::browser::Browser::open(to, certificate)?;
        browser.sign_in(person, password).await?;
        Ok(Self(browser))
    }

    pub(crate) async fn overview(&self) -> Result<Overview> {
        let page = self.0.ask(Method::GET, "/api/v1/overview", String::new()).await?;
        let said = || String::from_utf8_lossy(&page.body).into_owned();
        ensure!(page.status.is_success(), "overview: {}", said());
        serde_json::from_slice(&page.body).with_context(said)
    }
}
