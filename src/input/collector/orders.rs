//! Orders from the parent: JSON lines on stdin, see [`crate::model::frame::order`].

use std::io::{self, BufRead, Read};

use anyhow::{Context, bail};
use tokio::sync::mpsc;

use crate::model::frame::{Order, Settings};

/// The longest order in bytes. An order can contain the names of all groups on screen.
const LONGEST: u64 = 64 << 20;

/// Reads the settings, then forwards every other order from its own thread. Blocks until the first line arrives. The
/// channel closes at the end of the input.
pub(crate) fn read(mut input: impl BufRead + Send + 'static) -> anyhow::Result<(Settings, mpsc::Receiver<Order>)> {
    let line = next_line(&mut input).context("reading the first order")?.unwrap_or_default();
    let settings = match serde_json::from_str(&line) {
        Ok(Order::Settings(settings)) => settings,
        Ok(_) => bail!("the first order must be the settings"),
        // The line may hold secrets, so the error does not repeat it.
        Err(error) => bail!("the first order cannot be read as JSON (column {})", error.column()),
    };
    let (sender, receiver) = mpsc::channel(64);
    std::thread::Builder::new().name("orders".into()).spawn(move || {
        while let Ok(Some(line)) = next_line(&mut input) {
            if line.trim().is_empty() {
                continue;
            }
            match serde_json::from_str(&line) {
                Ok(order) => {
                    if sender.blocking_send(order).is_err() {
                        break;
                    }
                }
                Err(error) => tracing::warn!("an order cannot be read, ignored: {error}"),
            }
        }
    })?;
    Ok((settings, receiver))
}

/// The next line, or `None` at the end of the input.
fn next_line(input: &mut impl BufRead) -> io::Result<Option<String>> {
    let mut line = String::new();
    let length = input.by_ref().take(LONGEST).read_line(&mut line)?;
    if length as u64 == LONGEST {
        return Err(io::Error::other("order too long"));
    }
    Ok((length > 0).then_some(line))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Cursor;

    #[test]
    fn settings_come_first_and_nothing_secret_is_repeated() {
        let secret = r#"{"settings":{"properties":{"sasl.password":"hunter2"}"#;
        for first in ["", "\n", "\"poll_now\"\n", secret] {
            let error = format!("{:#}", read(Cursor::new(first.to_owned())).unwrap_err());
            assert!(error.contains("first order") && !error.contains("hunter2"), "{error}");
        }
    }

    #[test]
    fn orders_follow_and_the_channel_closes_at_the_end() {
        let input = "{\"settings\":{\"interval_ms\":7}}\n\n\"poll_now\"\nnonsense\n{\"interval\":5}\n";
        let (settings, mut orders) = read(Cursor::new(input.to_owned())).unwrap();
        assert_eq!(settings.interval_ms, 7);
        assert_eq!(orders.blocking_recv(), Some(Order::PollNow));
        assert_eq!(orders.blocking_recv(), Some(Order::Interval(5)));
        assert_eq!(orders.blocking_recv(), None);
    }
}
