//! The exporter's HTTP server. It bounds what a client can hold: a connection, a buffer, and time.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

/// One more connection closes the oldest, so that idle clients cannot lock Prometheus out.
pub(super) const MAX_CONNECTIONS: usize = 200;
const MAX_REQUEST_BYTES: usize = 16 << 10;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(20);
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy)]
pub(super) enum Endpoint {
    Metrics,
    Health,
    Readiness,
}

pub(super) type Page = (StatusCode, Bytes);

/// A request that the exporter answers.
pub(super) type Query = (Endpoint, oneshot::Sender<Page>);

/// Accepts connections until the runtime ends.
pub(super) async fn serve(listener: TcpListener, queries: mpsc::Sender<Query>) {
    let mut connections: VecDeque<JoinHandle<()>> = VecDeque::new();
    loop {
        match listener.accept().await {
            Ok((stream, _)) => {
                connections.retain(|connection| !connection.is_finished());
                if connections.len() >= MAX_CONNECTIONS
                    && let Some(oldest) = connections.pop_front()
                {
                    oldest.abort();
                }
                connections.push_back(tokio::spawn(serve_connection(stream, queries.clone())));
            }
            Err(error) => {
                tracing::warn!("cannot accept a connection: {error}");
                tokio::time::sleep(ACCEPT_RETRY).await;
            }
        }
    }
}

async fn serve_connection(stream: TcpStream, queries: mpsc::Sender<Query>) {
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(REQUEST_TIMEOUT)
        .max_buf_size(MAX_REQUEST_BYTES)
        .keep_alive(false)
        .half_close(true)
        // Otherwise each connection could get a copy of the body.
        .writev(true)
        .serve_connection(TokioIo::new(stream), service_fn(move |request| respond(request, queries.clone())));
    if let Ok(Err(error)) = tokio::time::timeout(CONNECTION_TIMEOUT, connection).await {
        tracing::debug!("a request failed: {error}");
    }
}

async fn respond(
    request: Request<Incoming>,
    queries: mpsc::Sender<Query>,
) -> Result<Response<Full<Bytes>>, Infallible> {
    let (status, body) = match request.uri().path() {
        _ if ![Method::GET, Method::HEAD].contains(request.method()) => {
            (StatusCode::METHOD_NOT_ALLOWED, "use GET\n".into())
        }
        "/metrics" => ask(Endpoint::Metrics, &queries).await,
        "/healthz" => ask(Endpoint::Health, &queries).await,
        "/readyz" => ask(Endpoint::Readiness, &queries).await,
        _ => (StatusCode::NOT_FOUND, "lagtop serves /metrics, /healthz and /readyz\n".into()),
    };
    let mut response = Response::new(Full::new(body));
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("text/plain; version=0.0.4; charset=utf-8"));
    response.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    Ok(response)
}

async fn ask(endpoint: Endpoint, queries: &mpsc::Sender<Query>) -> Page {
    let (reply, page) = oneshot::channel();
    // A query that is not delivered drops its sender.
    let _ = queries.send((endpoint, reply)).await;
    page.await.unwrap_or_else(|_| (StatusCode::SERVICE_UNAVAILABLE, "shutting down\n".into()))
}
