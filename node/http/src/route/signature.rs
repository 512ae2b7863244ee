//! What a handler's signature says about its request and its answer. It is all constants, so no
//! code is compiled for a route beyond the schemas of its types.

use axum::body::Bytes;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::{IntoResponseParts, NoContent};
use axum::{Extension, Json};
use schemars::schema::Schema;
use schemars::{JsonSchema, SchemaGenerator};

use crate::problem::Problem;

pub type MakeSchema = fn(&mut SchemaGenerator) -> Schema;

/// What one argument of a handler reads of a request.
#[derive(Clone, Copy)]
pub enum RequestPart {
    Nothing,
    /// What the server attaches for a person who is signed in. An API token brings none.
    Session,
    /// One value, or a tuple in the order of the path.
    Path(MakeSchema),
    Query(MakeSchema),
    Json(MakeSchema),
    Raw,
}

#[derive(Clone, Copy)]
pub enum AnswerBody {
    Json(MakeSchema),
    /// Any of these media types; an answer without a body has none.
    Raw(&'static [&'static str]),
    /// Server-sent events. The schema has a field for each name of an event.
    Events(MakeSchema),
}

#[derive(Clone, Copy)]
pub struct Header {
    pub name: &'static str,
    /// Its type in JSON Schema.
    pub kind: &'static str,
    pub meaning: &'static str,
}

impl Header {
    pub const fn text(name: &'static str, meaning: &'static str) -> Self {
        Self { name, kind: "string", meaning }
    }

    pub const fn integer(name: &'static str, meaning: &'static str) -> Self {
        Self { name, kind: "integer", meaning }
    }
}

/// An argument that a handler may take.
pub trait Argument {
    const READS: RequestPart = RequestPart::Nothing;
}

impl<S> Argument for State<S> {}
impl<T> Argument for Option<Extension<T>> {}
impl Argument for HeaderMap {}

impl<T> Argument for Extension<T> {
    const READS: RequestPart = RequestPart::Session;
}

impl<T: JsonSchema> Argument for Path<T> {
    const READS: RequestPart = RequestPart::Path(T::json_schema);
}

impl<T: JsonSchema> Argument for Query<T> {
    const READS: RequestPart = RequestPart::Query(T::json_schema);
}

impl<T: JsonSchema> Argument for Json<T> {
    const READS: RequestPart = RequestPart::Json(SchemaGenerator::subschema_for::<T>);
}

impl Argument for Bytes {
    const READS: RequestPart = RequestPart::Raw;
}

impl Argument for String {
    const READS: RequestPart = RequestPart::Raw;
}

/// A result of a handler that says by its type what is sent.
#[diagnostic::on_unimplemented(
    note = "answer with `Json<T>` where `T` derives `JsonSchema`, or name the media types with \
            `.answers(…)` before `.summary(…)`"
)]
pub trait Answer {
    const STATUS: u16 = 200;
    const HEADERS: &'static [Header] = &[];
    const BODY: AnswerBody = AnswerBody::Raw(&[]);
}

impl Answer for () {}

impl Answer for NoContent {
    const STATUS: u16 = 204;
}

impl<T: JsonSchema> Answer for Json<T> {
    const BODY: AnswerBody = AnswerBody::Json(SchemaGenerator::subschema_for::<T>);
}

impl<T: Answer> Answer for Result<T, Problem> {
    const STATUS: u16 = T::STATUS;
    const HEADERS: &'static [Header] = T::HEADERS;
    const BODY: AnswerBody = T::BODY;
}

impl<H: IntoResponseParts, T: Answer> Answer for (H, T) {
    const STATUS: u16 = T::STATUS;
    const HEADERS: &'static [Header] = T::HEADERS;
    const BODY: AnswerBody = T::BODY;
}

/// An async function whose arguments, the tuple `A`, can all be described.
#[diagnostic::on_unimplemented(note = "what `Path`, `Query` and `Json` hold derives `JsonSchema`")]
pub trait Signature<A> {
    const READS: &'static [RequestPart];
    type Output;
}

macro_rules! signatures {
    ($(($($argument:ident)*))+) => {$(
        impl<H, R: Future, $($argument: Argument),*> Signature<($($argument,)*)> for H
        where
            H: FnOnce($($argument),*) -> R,
        {
            const READS: &'static [RequestPart] = &[$(<$argument as Argument>::READS),*];
            type Output = R::Output;
        }
    )+};
}

signatures! { () (A) (A B) (A B C) (A B C D) (A B C D E) (A B C D E F) }
