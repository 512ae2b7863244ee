//! A path of the API: how it is served on the node's own socket, where everybody is the
//! administrator, and to whom it is open over HTTPS. Both routers are made from the same routes,
//! and so is the API's description. A guests' route has neither side, and is no part of the API.

pub mod operation;
pub mod signature;

use std::marker::PhantomData;
use std::sync::Arc;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Request};
use axum::handler::Handler;
use axum::middleware::{Next, from_fn};
use axum::response::IntoResponse;
use axum::routing::{MethodFilter, MethodRouter, on};
use weir_core::config::edge::GuestService;
use weir_core::state::Core;

use self::operation::{Operation, Undescribed};
use self::signature::{RequestPart, Signature};
use crate::guest::GuestRoute;
use crate::rights::{Access, refuse_viewer};

/// A method as OpenAPI names it, and as the router does.
pub type Method = (&'static str, MethodFilter);

pub const GET: Method = ("get", MethodFilter::GET);
pub const POST: Method = ("post", MethodFilter::POST);
pub const PUT: Method = ("put", MethodFilter::PUT);
pub const DELETE: Method = ("delete", MethodFilter::DELETE);
pub const PATCH: Method = ("patch", MethodFilter::PATCH);
pub const OPTIONS: Method = ("options", MethodFilter::OPTIONS);

/// Longest request body over HTTPS, unless its route takes more.
const HTTPS_BODY_MAX_BYTES: usize = 64 << 10;

/// One path with one method. `S` is the state of its feature; `None` is a side that lacks it.
pub struct Route<S> {
    pub method: Method,
    pub path: &'static str,
    pub socket: Option<MethodRouter<Arc<S>>>,
    pub https: Option<(Access<S>, MethodRouter<Arc<S>>)>,
    pub guest: Option<MethodRouter<Arc<S>>>,
    /// What the node's file must allow, or guests do not find the route.
    guest_service: Option<GuestService>,
    /// Empty for a route on the socket only.
    pub operation: Operation,
    is_for_people: bool,
    is_for_viewers: bool,
    https_body_max_bytes: usize,
}

/// A route that has its state, and over HTTPS the check of its right.
pub struct ServedRoute {
    pub method: Method,
    pub path: &'static str,
    socket: Option<MethodRouter>,
    pub https: Option<MethodRouter>,
    pub guest: Option<GuestRoute>,
    /// Whether it is served over HTTPS without a session.
    pub is_public: bool,
    /// The area that an API token needs. `None`: the route is closed to tokens.
    pub token_area: Option<&'static str>,
    pub https_body_max_bytes: usize,
}

/// The same handler on the socket and over HTTPS.
pub fn both<S, H, T, A>(
    method: Method,
    path: &'static str,
    access: Access<S>,
    handler: H,
) -> Undescribed<S, <H as Signature<A>>::Output>
where
    S: Send + Sync + 'static,
    H: Handler<T, Arc<S>> + Signature<A>,
    T: 'static,
{
    let handler = on(method.1, handler);
    let route = Route::new(method, path, Some(handler.clone()));
    Undescribed(route.over_https(access, handler, H::READS), PhantomData)
}

/// A route on the node's own socket only.
pub fn socket<S, H, T>(method: Method, path: &'static str, handler: H) -> Route<S>
where
    S: Send + Sync + 'static,
    H: Handler<T, Arc<S>>,
    T: 'static,
{
    Route::new(method, path, Some(on(method.1, handler)))
}

/// A route over HTTPS only.
pub fn https<S, H, T, A>(
    method: Method,
    path: &'static str,
    access: Access<S>,
    handler: H,
) -> Undescribed<S, <H as Signature<A>>::Output>
where
    S: Send + Sync + 'static,
    H: Handler<T, Arc<S>> + Signature<A>,
    T: 'static,
{
    let route = Route::new(method, path, None);
    Undescribed(route.over_https(access, on(method.1, handler), H::READS), PhantomData)
}

/// A route for people and devices without a session, which the public internet reaches through an
/// edge. Its path begins with `/g/{site}/`. The handler checks a key or link itself, and may take
/// a [`Guest`](crate::guest::Guest). Its body streams, up to [`Route::over_https_up_to`].
pub fn guest<S, H, T>(method: Method, path: &'static str, handler: H) -> Route<S>
where
    S: Send + Sync + 'static,
    H: Handler<T, Arc<S>>,
    T: 'static,
{
    Route { guest: Some(on(method.1, handler)), ..Route::new(method, path, None) }
}

impl<S: Send + Sync + 'static> Route<S> {
    fn new(method: Method, path: &'static str, socket: Option<MethodRouter<Arc<S>>>) -> Self {
        Self {
            method,
            path,
            socket,
            https: None,
            guest: None,
            guest_service: None,
            operation: Operation::default(),
            is_for_people: false,
            is_for_viewers: method.0 == GET.0,
            https_body_max_bytes: HTTPS_BODY_MAX_BYTES,
        }
    }

    fn over_https(
        mut self,
        access: Access<S>,
        handler: MethodRouter<Arc<S>>,
        reads: &'static [RequestPart],
    ) -> Self {
        self.https = Some((access, handler));
        self.operation.reads = reads;
        self.is_for_people = reads.iter().any(|part| matches!(part, RequestPart::Session));
        self
    }

    /// Closes the route to API tokens. A route that sets or hands out credentials needs this, as
    /// they would outlive the token. One whose handler takes a session is closed anyway.
    pub fn people_only(self) -> Self {
        Self { is_for_people: true, ..self }
    }

    /// Opens to the role `viewer` a route that changes nothing although it is no GET.
    pub fn open_to_viewers(self) -> Self {
        Self { is_for_viewers: true, ..self }
    }

    /// Closes a GET to the role `viewer`: recordings, and what hands out data in bulk.
    pub fn closed_to_viewers(self) -> Self {
        Self { is_for_viewers: false, ..self }
    }

    /// Serves a guests' route only where `[edge] allow` names `service`.
    pub fn only_with(self, service: GuestService) -> Self {
        Self { guest_service: Some(service), ..self }
    }

    /// The area that an API token needs. `None`: the route takes no tokens.
    pub fn token_area(&self) -> Option<&'static str> {
        if self.is_for_people || matches!(self.https, None | Some((Access::Public, _))) {
            return None;
        }
        self.path.strip_prefix("/api/v1/")?.split('/').next()
    }

    /// Sets the longest request body, on the socket and over HTTPS.
    pub fn up_to(self, bytes: usize) -> Self {
        let longer = |handler: MethodRouter<_>| handler.layer(DefaultBodyLimit::max(bytes));
        Self { socket: self.socket.map(longer), ..self }.over_https_up_to(bytes)
    }

    /// Sets the longest request body over HTTPS alone. It goes after [`Self::up_to`].
    pub fn over_https_up_to(self, bytes: usize) -> Self {
        Self { https_body_max_bytes: bytes, ..self }
    }

    /// Gives the routes of a feature its state.
    pub fn serve(routes: Vec<Self>, core: &Arc<Core>, state: &Arc<S>) -> Vec<ServedRoute> {
        let is_allowed = |service| core.config.edge.allow.contains(&service);
        let serve = |route: Self| ServedRoute {
            method: route.method,
            path: route.path,
            token_area: route.token_area(),
            https_body_max_bytes: route.https_body_max_bytes,
            is_public: matches!(route.https, Some((Access::Public, _))),
            socket: route.socket.map(|handler| handler.with_state(state.clone())),
            guest: route.guest.filter(|_| route.guest_service.is_none_or(is_allowed)).map(
                |handler| {
                    GuestRoute::new(
                        route.path,
                        handler.with_state(state.clone()),
                        route.https_body_max_bytes,
                    )
                },
            ),
            https: route.https.map(|(access, handler)| {
                let is_open = route.is_for_viewers || matches!(access, Access::Public);
                let handler = handler.with_state(state.clone());
                let handler = guarded(handler, access, core.clone(), state.clone());
                if is_open { handler } else { without_viewers(handler, core.clone()) }
            }),
        };
        routes.into_iter().map(serve).collect()
    }
}

fn without_viewers(handler: MethodRouter, core: Arc<Core>) -> MethodRouter {
    handler.route_layer(from_fn(move |request: Request, next: Next| {
        let judged = refuse_viewer(&core, request.headers());
        async move {
            match judged {
                Ok(()) => next.run(request).await,
                Err(refused) => refused.into_response(),
            }
        }
    }))
}

fn guarded<S: Send + Sync + 'static>(
    handler: MethodRouter,
    access: Access<S>,
    core: Arc<Core>,
    state: Arc<S>,
) -> MethodRouter {
    let Access::Right(right) = access else { return handler };
    handler.route_layer(from_fn(move |request: Request, next: Next| {
        let judged = right(request, core.clone(), state.clone());
        async move {
            match judged.await {
                Ok(request) => next.run(request).await,
                Err(refused) => refused,
            }
        }
    }))
}

/// The routes that are served on the node's own socket.
pub fn on_socket(routes: &[ServedRoute]) -> Router {
    let served = routes.iter().filter_map(|route| Some((route.path, route.socket.clone()?)));
    served.fold(Router::new(), |all, (path, handler)| all.route(path, handler))
}
