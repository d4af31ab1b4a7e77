//! A broker that knows just enough for a login and for metadata without topics.

use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use bytes::BufMut;
use openssl::ssl::{Ssl, SslContext};

use crate::input::kafka::lock;

pub(super) const METADATA: i16 = 3;
const HANDSHAKE: i16 = 17;
const API_VERSIONS: i16 = 18;
pub(super) const AUTHENTICATE: i16 = 36;

const NEW_PRINCIPAL: &str = "Cannot change principals during re-authentication from User.a: User.b";

/// Its sessions last a millisecond, and it refuses to renew them, as Kafka does for another principal.
pub(super) struct Broker {
    pub address: SocketAddr,
    /// The number of the connection, and the API key.
    requests: Arc<Mutex<Vec<(usize, i16)>>>,
    is_stopped: Arc<AtomicBool>,
}

impl Broker {
    pub(super) fn start(tls: Option<SslContext>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let broker =
            Self { address: listener.local_addr().unwrap(), requests: Arc::default(), is_stopped: Arc::default() };
        let (port, requests, is_stopped) = (broker.address.port(), broker.requests.clone(), broker.is_stopped.clone());
        std::thread::spawn(move || {
            for (number, socket) in
                listener.incoming().flatten().take_while(|_| !is_stopped.load(Ordering::SeqCst)).enumerate()
            {
                let (tls, requests) = (tls.clone(), requests.clone());
                let record = move |key| lock(&requests).push((number, key));
                std::thread::spawn(move || match tls {
                    Some(tls) => serve(Ssl::new(&tls)?.accept(socket).map_err(io::Error::other)?, port, record),
                    None => serve(socket, port, record),
                });
            }
        });
        broker
    }

    pub(super) fn requests(&self) -> Vec<(usize, i16)> {
        lock(&self.requests).clone()
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::SeqCst);
        let _ = TcpStream::connect(self.address);
    }
}

fn serve(mut socket: impl Read + Write, port: u16, record: impl Fn(i16)) -> io::Result<()> {
    let mut is_logged_in = false;
    loop {
        let mut size = [0; 4];
        socket.read_exact(&mut size)?;
        let mut request = vec![0; u32::from_be_bytes(size) as usize];
        socket.read_exact(&mut request)?;
        let [key, version] = [0, 2].map(|at| i16::from_be_bytes([request[at], request[at + 1]]));
        record(key);
        let mut response = request[4..8].to_vec();
        match key {
            API_VERSIONS => {
                response.put_i16(if version == 0 { 0 } else { 35 });
                let ranges = [[METADATA, 4, 4], [HANDSHAKE, 1, 1], [API_VERSIONS, 0, 0], [AUTHENTICATE, 1, 1]];
                response.put_i32(ranges.len() as i32);
                response.extend(ranges.into_iter().flatten().flat_map(i16::to_be_bytes));
            }
            // Like Tansu, it answers the mechanism "-" with error 33 and its own, although it needs no login.
            HANDSHAKE if request.ends_with(b"-") => response.put_slice(b"\0\x21\0\0\0\x01\0\x05PLAIN"),
            HANDSHAKE => response.put_bytes(0, 6),
            AUTHENTICATE => {
                let is_renewal = std::mem::replace(&mut is_logged_in, true);
                let (code, message) = if is_renewal { (58, NEW_PRINCIPAL) } else { (0, "") };
                response.put_i16(code);
                response.put_i16(message.len() as i16);
                response.put_slice(message.as_bytes());
                // No challenge, and the lifetime.
                response.put_i32(0);
                response.put_i64(1);
            }
            _ => {
                // No throttle, and one broker with id 0.
                response.extend([0, 1, 0].into_iter().flat_map(i32::to_be_bytes));
                response.put_slice(b"\0\x09127.0.0.1");
                response.put_i32(port.into());
                // No rack, cluster id, controller or topic.
                response.put_bytes(0xff, 8);
                response.put_i32(0);
            }
        }
        socket.write_all(&[&(response.len() as u32).to_be_bytes()[..], &response].concat())?;
    }
}
