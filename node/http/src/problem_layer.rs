//! The layer around all routes that makes every error a problem in the client's language.

use axum::body::to_bytes;
use axum::extract::Request;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use weir_model::bilingual::Language;
use weir_model::{Text, text};

use crate::problem::{KIND, Problem};

/// Where a client names its language. `Accept-Language` would not do: browsers and libraries send
/// it unasked, and a client that has not chosen expects both languages.
pub(crate) const LANGUAGE_HEADER: &str = "weir-language";
/// What the framework says of a refusal is a line.
const FRAMEWORK_BYTES: usize = 4 << 10;

/// Handlers never learn the language, so it cannot reach what they store or send.
pub async fn everywhere(request: Request, next: Next) -> Response {
    let named = request.headers().get(LANGUAGE_HEADER);
    let language = named.and_then(|tag| Language::from_tag(tag.to_str().ok()?));
    in_language(as_problem(next.run(request).await).await, language)
}

fn in_language(mut response: Response, language: Option<Language>) -> Response {
    let problem = response.extensions_mut().remove::<Problem>();
    let (Some(mut problem), Some(chosen)) = (problem, language) else { return response };
    for text in [&mut problem.title, &mut problem.detail] {
        *text = Text::read(text.in_language(language));
    }
    *response.body_mut() = problem.into_response().into_body();
    let headers = response.headers_mut();
    headers.remove(header::CONTENT_LENGTH);
    headers.insert(header::CONTENT_LANGUAGE, HeaderValue::from_static(chosen.tag()));
    headers.append(header::VARY, HeaderValue::from_static(LANGUAGE_HEADER));
    response
}

/// What the framework refuses by itself (broken JSON, a wrong type, a method)
/// comes as plain text; it leaves as a problem like every other.
async fn as_problem(response: Response) -> Response {
    let status = response.status();
    let kind = response.headers().get(header::CONTENT_TYPE);
    let bad = status.is_client_error() || status.is_server_error();
    if !bad || kind.is_some_and(|kind| kind.as_bytes() == KIND.as_bytes()) {
        return response;
    }
    let allow = response.headers().get(header::ALLOW).cloned();
    let text = to_bytes(response.into_body(), FRAMEWORK_BYTES).await.unwrap_or_default();
    let mut answer = foreign(status, &String::from_utf8_lossy(&text)).into_response();
    if let Some(allow) = allow {
        answer.headers_mut().insert(header::ALLOW, allow);
    }
    answer
}

fn foreign(status: StatusCode, text: &str) -> Problem {
    let (name, title, zh) = match status {
        StatusCode::METHOD_NOT_ALLOWED => return Problem::method(),
        StatusCode::PAYLOAD_TOO_LARGE => {
            ("too-large", text!("请求过大", "too large"), "请缩短请求")
        }
        StatusCode::UNSUPPORTED_MEDIA_TYPE => {
            ("content-type", text!("类型不符", "content type"), "请以 application/json 发送")
        }
        status if status.is_server_error() => {
            ("internal", text!("内部错误", "internal"), "请查看节点日志")
        }
        _ => ("bad-request", text!("请求有误", "bad request"), "请按接口说明改正后重发"),
    };
    let text = if text.is_empty() { status.canonical_reason().unwrap_or_default() } else { text };
    Problem::new(status, name, title, text!("{zh}", "{text}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn detail(problem: &Problem, language: Option<Language>) -> String {
        let response = in_language(problem.clone().into_response(), language);
        assert_eq!(response.status(), problem.status);
        let body = to_bytes(response.into_body(), usize::MAX).await.unwrap();
        serde_json::from_slice::<Problem>(&body).unwrap().detail.into()
    }

    #[tokio::test]
    async fn a_problem_and_its_causes_are_told_in_the_language_that_the_client_names() {
        let error = anyhow::anyhow!(text!("已满", "full")).context(text!("未保存", "not saved"));
        let problem = Problem::internal(format_args!("{error:#}"));
        assert_eq!(detail(&problem, None).await, "未保存 / not saved: 已满 / full");
        assert_eq!(detail(&problem, Some(Language::Chinese)).await, "未保存: 已满");
        assert_eq!(detail(&problem, Some(Language::English)).await, "not saved: full");
    }
}
