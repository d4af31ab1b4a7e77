//! PEM text, as people paste it.

use std::fmt::Write;

/// The certificates in a text, and nothing else.
pub(in crate::cli) fn certificates(pem: &str) -> String {
    blocks(pem, "CERTIFICATE")
}

pub(super) fn private_keys(pem: &str) -> String {
    blocks(pem, "PRIVATE KEY")
}

/// The blocks whose label ends with `kind`, with line ends. Java also takes PEM in one line.
fn blocks(pem: &str, kind: &str) -> String {
    let mut text = String::new();
    for block in pem.split("-----BEGIN ").skip(1) {
        let Some((label, rest)) = block.split_once("-----").filter(|(label, _)| label.ends_with(kind)) else {
            continue;
        };
        let (body, _) = rest.split_once("-----END ").unwrap_or((rest, ""));
        // An old key begins with header lines, and needs them as they are.
        let body = if body.contains(':') {
            body.trim().to_owned()
        } else {
            let letters: Vec<char> = body.chars().filter(|c| !c.is_whitespace()).collect();
            letters.chunks(64).map(|line| line.iter().collect::<String>()).collect::<Vec<_>>().join("\n")
        };
        let _ = writeln!(text, "-----BEGIN {label}-----\n{body}\n-----END {label}-----");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pem_in_one_line_gets_its_lines() {
        let body = "A".repeat(70);
        let one =
            format!("-----BEGIN CERTIFICATE----- {body} -----END CERTIFICATE----- -----BEGIN X-----B-----END X-----");
        let lines = format!(
            "-----BEGIN CERTIFICATE-----\n{}\n{}\n-----END CERTIFICATE-----\n-----BEGIN X-----\nB\n-----END X-----\n",
            &body[..64],
            &body[64..]
        );
        assert_eq!(blocks(&one, ""), lines);
        assert_eq!(blocks(&lines, ""), lines);
        assert_eq!(certificates(&one), lines.split("-----BEGIN X").next().unwrap());
    }
}
