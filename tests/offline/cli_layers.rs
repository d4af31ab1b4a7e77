//! The modules of src/cli import each other in one direction.
#![allow(clippy::unwrap_used)]

use std::path::Path;

use crate::arrows::{files, used};

/// Each module may use those before it.
const LAYERS: &str = "error harden property hide input parse help client_files secret_variables config default_state \
                      args named logging connection settings resolve clusters outputs signals sources \
                      recorded_limits recordings terminal commands run mod";

#[test]
fn settings_flow_one_way_and_no_command_uses_another() {
    let cli = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/cli");
    let layer = |name: &str| LAYERS.split_whitespace().position(|layer| layer == name);
    for file in files(&cli) {
        let path = file.strip_prefix(&cli).unwrap().with_extension("").display().to_string();
        let parts: Vec<&str> = path.trim_end_matches("/mod").split('/').collect();
        if parts.contains(&"tests") {
            continue;
        }
        let own = layer(parts[0]).unwrap_or_else(|| panic!("{path} is in no layer"));
        let text = std::fs::read_to_string(&file).unwrap();
        let (mut imports, siblings) = (used(&text, "crate::cli::"), used(&text, "super::"));
        match parts[..] {
            [_] => imports.extend(siblings),
            ["commands", _] => assert!(siblings.is_empty() && !imports.contains("commands"), "{path} uses a command"),
            _ => {}
        }
        for import in imports.iter().filter(|import| !import.is_empty()) {
            assert!(layer(import).is_some_and(|other| other <= own), "{path} uses {import}");
        }
    }
}
