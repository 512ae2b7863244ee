//! What the API's description says of a route: what its handler's signature yields, and the words
//! that stand beside it.

use std::marker::PhantomData;

use schemars::{JsonSchema, SchemaGenerator};

use super::Route;
use super::signature::{Answer, AnswerBody, Header, RequestPart};

type Words = &'static str;

const IDEMPOTENCY_KEY: Header = Header::text(
    "Idempotency-Key",
    "32 hex digits, made by the browser: the same click sent twice is one click. With any other \
     text, the same request sent twice is one",
);

#[derive(Default)]
pub struct Operation {
    pub reads: &'static [RequestPart],
    pub answers: Vec<(u16, AnswerBody)>,
    pub remarks: Vec<RouteRemark>,
}

/// What no type can say. The methods of [`Route`] that add them explain each.
#[derive(Clone, Copy)]
pub enum RouteRemark {
    Summary { zh: Words, en: Words },
    Details(Words),
    Parameter { name: Words, meaning: Words },
    RawBody { media_type: Words, meaning: Words },
    Status { status: u16, meaning: Words },
    RequestHeader(Header),
    AnswerHeader(Header),
}

/// A route over HTTPS that still lacks its summary. `R` is the result of its handler.
pub struct Undescribed<S, R>(pub(super) Route<S>, pub(super) PhantomData<R>);

impl<S, R> Undescribed<S, R> {
    /// Says what a handler sends whose result is a plain `Response`.
    pub fn answers(mut self, status: u16, media_types: &'static [Words]) -> Undescribed<S, ()> {
        self.0.operation.answers.push((status, AnswerBody::Raw(media_types)));
        Undescribed(self.0, PhantomData)
    }

    /// Says that the handler sends events, each named and typed as a field of `E`.
    pub fn streams<E: JsonSchema>(mut self) -> Undescribed<S, ()> {
        let events = AnswerBody::Events(SchemaGenerator::subschema_for::<E>);
        self.0.operation.answers.push((200, events));
        Undescribed(self.0, PhantomData)
    }

    pub fn summary(self, zh: Words, en: Words) -> Route<S>
    where
        R: Answer,
    {
        self.0.with_answer(R::STATUS, R::BODY, R::HEADERS).with(RouteRemark::Summary { zh, en })
    }
}

impl<S> Route<S> {
    // These two run once for each route; copies of them would only keep the optimiser busy.
    #[inline(never)]
    fn with(mut self, remark: RouteRemark) -> Self {
        self.operation.remarks.push(remark);
        self
    }

    #[inline(never)]
    fn with_answer(mut self, status: u16, body: AnswerBody, headers: &[Header]) -> Self {
        if self.operation.answers.is_empty() {
            self.operation.answers.push((status, body));
        }
        headers.iter().copied().fold(self, Self::answer_header)
    }

    /// Adds what is too long for the summary.
    pub fn details(self, text: Words) -> Self {
        self.with(RouteRemark::Details(text))
    }

    /// Explains a parameter of the path. Those of the query have the comments of their fields.
    pub fn parameter(self, name: Words, meaning: Words) -> Self {
        self.with(RouteRemark::Parameter { name, meaning })
    }

    /// Names the type of a body that the handler takes as `Bytes` or `String`.
    pub fn accepts(self, media_type: Words, meaning: Words) -> Self {
        self.with(RouteRemark::RawBody { media_type, meaning })
    }

    /// Explains the answer, or a refusal that clients should tell apart.
    pub fn status(self, status: u16, meaning: Words) -> Self {
        self.with(RouteRemark::Status { status, meaning })
    }

    pub fn request_header(self, header: Header) -> Self {
        self.with(RouteRemark::RequestHeader(header))
    }

    pub fn answer_header(self, header: Header) -> Self {
        self.with(RouteRemark::AnswerHeader(header))
    }

    /// Says that the handler heeds `Idempotency-Key`.
    pub fn idempotent(self) -> Self {
        self.request_header(IDEMPOTENCY_KEY)
    }

    /// Keeps the header for clients that were generated from a released description.
    pub fn ignores_idempotency_key(self) -> Self {
        let meaning = "It is ignored here: a repeated request is carried out again";
        self.request_header(Header { meaning, ..IDEMPOTENCY_KEY })
    }
}
