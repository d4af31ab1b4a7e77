//! The module paths that `LAGTOP_LOG` could name in earlier releases, such as `lagtop::kafka=debug`.

/// The modules that lay directly below the crate, by the wing that has them now. The others write no log.
const MOVED_MODULES: [(&str, &[&str]); 5] = [
    ("diagnosis", &["monitor"]),
    ("input", &["collector", "kafka", "recording", "source"]),
    ("output", &["alerting", "look", "report", "tui"]),
    ("session", &["playback", "state_file"]),
    ("support", &["background_writer", "clock", "journal", "set_aside", "text_file"]),
];

/// Adds a copy with today's path after each directive of a log filter that names a moved module.
pub(crate) fn with_current_module_paths(filter: &str) -> String {
    let mut directives = Vec::new();
    for directive in filter.split(',') {
        directives.push(directive.to_owned());
        let Some(below_crate) = directive.trim_start().strip_prefix("lagtop::") else { continue };
        let (name, rest) = below_crate.split_at(below_crate.find([':', '[', '=']).unwrap_or(below_crate.len()));
        for (wing, modules) in MOVED_MODULES {
            // A filter matches by prefix, so `lagtop::coll` has always named the collector.
            let named = modules.iter().filter(|module| module.starts_with(name));
            directives.extend(named.map(|module| format!("lagtop::{wing}::{module}{rest}")));
        }
    }
    directives.join(",")
}

#[cfg(test)]
mod tests {
    use tracing::Level;
    use tracing_subscriber::filter::Targets;

    use super::*;

    #[test]
    fn a_released_module_path_selects_the_same_code() {
        let logs_debug = |filter: &str, target: &str| {
            with_current_module_paths(filter).parse::<Targets>().unwrap().would_enable(target, &Level::DEBUG)
        };
        let native_client = "lagtop::input::kafka::native::connection";
        assert!(logs_debug("warn,lagtop::kafka=debug", native_client));
        assert!(logs_debug("lagtop::kafka::native", native_client));
        assert!(logs_debug("lagtop::kaf=debug", native_client));
        assert!(logs_debug("lagtop::input=debug", native_client));
        assert!(!logs_debug("warn,lagtop::tui=debug", native_client));
        assert!(!logs_debug("debug,lagtop::kafka=warn", native_client));
    }
}
