//! Requests as they reach a feature over HTTPS, once the session has named the person.

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::{Method, Request};
use axum::middleware::from_fn;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use serde_json::Value;
use tokio::runtime::Runtime;
use tokio::time::timeout;
use weir_http::problem_layer;

use crate::WAIT_TIMEOUT;

/// Somebody who is signed in. An answer that is not JSON is returned as a string.
pub struct Person<'a> {
    pub(crate) runtime: &'a Runtime,
    pub(crate) router: Router,
    pub(crate) id: &'a str,
}

/// An answer whose status is no success.
#[derive(Debug)]
pub struct Refused {
    pub status: u16,
    /// The problem's detail, in English.
    pub detail: String,
}

impl Person<'_> {
    pub fn get(&self, path: &str) -> Result<Value, Refused> {
        self.ask(Method::GET, path, Body::empty())
    }

    pub fn post(&self, path: &str, body: Value) -> Result<Value, Refused> {
        self.ask(Method::POST, path, body.to_string().into())
    }

    pub fn put(&self, path: &str, body: Value) -> Result<Value, Refused> {
        self.ask(Method::PUT, path, body.to_string().into())
    }

    pub fn delete(&self, path: &str) -> Result<Value, Refused> {
        self.ask(Method::DELETE, path, Body::empty())
    }

    pub fn ask(&self, method: Method, path: &str, body: Body) -> Result<Value, Refused> {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("weir-as", self.id)
            .header("weir-language", "en")
            .header("content-type", "application/json")
            .body(body)
            .expect("a valid path");
        let router = self.router.clone().layer(from_fn(problem_layer::everywhere));
        let exchange = async {
            let Ok(answer) = TowerToHyperService::new(router).call(request).await;
            (answer.status(), to_bytes(answer.into_body(), usize::MAX).await.expect("a whole body"))
        };
        let answer = self.runtime.block_on(async { timeout(WAIT_TIMEOUT, exchange).await });
        let (status, bytes) = answer.expect("an answer in time");
        let body: Value = serde_json::from_slice(&bytes)
            .unwrap_or_else(|_| String::from_utf8_lossy(&bytes).into());
        if status.is_success() {
            return Ok(body);
        }
        let detail = body["detail"].as_str().unwrap_or_default().to_owned();
        Err(Refused { status: status.as_u16(), detail })
    }
}
