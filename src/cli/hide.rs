//! Secrets that were typed on the command line, such as `-X sasl.password=…`: they are taken out of the list of
//! processes, which every user of the machine can read.

use std::fs::{self, File};
use std::io::{self, Seek, SeekFrom, Write};

use super::property::is_secret;

/// The field of `/proc/PID/stat` with the address of the arguments, counted from the one after the program's name.
const ARG_START: usize = 45;

/// Overwrites the secrets among this process's arguments. The arguments must have been read before.
pub fn hide_secrets() -> io::Result<()> {
    // Without a secret, a missing /proc is no failure.
    if !std::env::args_os().any(|argument| mask(&mut argument.into_encoded_bytes())) {
        return Ok(());
    }
    let mut arguments = fs::read("/proc/self/cmdline")?;
    mask(&mut arguments);
    let told = fs::read_to_string("/proc/self/stat")?;
    let fields = told.rsplit_once(") ").map_or("", |(_, fields)| fields);
    let start = fields.split(' ').nth(ARG_START).and_then(|start| start.parse().ok()).filter(|start| *start > 0);
    let start = start.ok_or_else(|| io::Error::other("the place of the arguments is not known"))?;
    let mut memory = File::options().write(true).open("/proc/self/mem")?;
    memory.seek(SeekFrom::Start(start))?;
    memory.write_all(&arguments)
}

/// Replaces each secret by as many letters. Returns whether there was any.
fn mask(arguments: &mut [u8]) -> bool {
    let mut found = false;
    for argument in arguments.split_mut(|byte| *byte == 0) {
        let text = String::from_utf8_lossy(argument).into_owned();
        // `KEY=SECRET`, `-XKEY=SECRET` and `--property=KEY=SECRET`.
        let mut at = 0;
        for part in text.split_inclusive('=') {
            at += part.len();
            let key = part.trim_end_matches('=').trim_start_matches("-X").trim();
            let value = &text[at..];
            let elsewhere = value.starts_with('@') || value.starts_with("env:") || value == "prompt";
            if part.ends_with('=') && (is_secret(key) || key == "--anonymize") && !value.is_empty() && !elsewhere {
                // Bytes that are no UTF-8 make the text longer than the argument.
                let from = at.min(argument.len());
                argument[from..].fill(b'x');
                found = true;
                break;
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_secrets_are_masked() {
        let masked = |text: &str| {
            let mut bytes = text.replace(' ', "\0").into_bytes();
            let found = mask(&mut bytes);
            (String::from_utf8(bytes).unwrap().replace('\0', " "), found)
        };
        let typed = "lagtop -X sasl.password=a=b -Xssl.key.password=c --property=sasl.password=d -X sasl.username=me";
        let shown = "lagtop -X sasl.password=xxx -Xssl.key.password=x --property=sasl.password=x -X sasl.username=me";
        assert_eq!(masked(typed), (shown.to_owned(), true));
        assert_eq!(masked("--anonymize=key").0, "--anonymize=xxx");
        for plain in ["-X sasl.password=@/run/secret", "-X sasl.password=env:P", "-X sasl.password=prompt", "-b h:1"] {
            assert_eq!(masked(plain), (plain.to_owned(), false));
        }
    }
}
