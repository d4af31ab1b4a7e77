//! Reads the value of `sasl.jaas.config` as the Java client does: `MODULE required NAME="VALUE" …;`.

use std::collections::BTreeMap;
use std::iter::Peekable;
use std::str::Chars;

/// A login module with its options.
#[derive(PartialEq, Eq)]
pub struct Login {
    /// The name of the Java class.
    pub module: String,
    /// They may hold secrets.
    pub options: BTreeMap<String, String>,
}

const FLAGS: [&str; 4] = ["required", "requisite", "sufficient", "optional"];

enum Token {
    Text(String),
    /// `=`, `;`, or a character that has no place there.
    Sign(char),
}

/// The only login module in the text. The error never repeats an option's value.
pub fn read(text: &str) -> Result<Login, &'static str> {
    let mut tokens = Tokens { chars: text.chars().peekable(), braces: false };
    let login = login(&mut tokens)?;
    if tokens.next().is_some() {
        return Err("it has more than one login module");
    }
    Ok(login)
}

/// The first login module of `KafkaClient { … };` in a JAAS file.
pub(super) fn read_file(text: &str) -> Result<Login, &'static str> {
    let mut tokens = Tokens { chars: text.chars().peekable(), braces: true };
    while let Some(token) = tokens.next() {
        if matches!(token, Token::Text(name) if name == "KafkaClient")
            && matches!(tokens.next(), Some(Token::Sign('{')))
        {
            return login(&mut tokens);
        }
    }
    Err("it has no section KafkaClient { … };")
}

fn login(tokens: &mut Tokens<'_>) -> Result<Login, &'static str> {
    let Some(Token::Text(module)) = tokens.next() else { return Err("it names no login module") };
    let is_flag = |flag: &str| FLAGS.iter().any(|known| known.eq_ignore_ascii_case(flag));
    match tokens.next() {
        Some(Token::Text(flag)) if is_flag(&flag) => {}
        _ => return Err("write `required` after the login module"),
    }
    let mut options = BTreeMap::new();
    loop {
        let name = match tokens.next() {
            Some(Token::Sign(';')) => break,
            Some(Token::Text(name)) => name,
            Some(Token::Sign(_)) => return Err("an option has no name; put values in double quotes"),
            None => return Err("a semicolon is missing at its end"),
        };
        match (tokens.next(), tokens.next()) {
            (Some(Token::Sign('=')), Some(Token::Text(value))) => options.insert(name, value),
            _ => return Err("an option has no value; write NAME=\"VALUE\""),
        };
    }
    Ok(Login { module, options })
}

/// Splits as Java's `StreamTokenizer` does with the Kafka client's settings.
struct Tokens<'a> {
    chars: Peekable<Chars<'a>>,
    /// Whether a brace ends a word, as in a JAAS file.
    braces: bool,
}

impl Iterator for Tokens<'_> {
    type Item = Token;

    fn next(&mut self) -> Option<Token> {
        loop {
            let c = *self.chars.peek()?;
            match c {
                '\0'..=' ' => _ = self.chars.next(),
                '/' => self.comment()?,
                '"' | '\'' => {
                    self.chars.next();
                    return Some(Token::Text(self.quoted(c)));
                }
                _ if in_word(c, self.braces) => {
                    let mut word = String::new();
                    while let Some(c) = self.chars.next_if(|c| in_word(*c, self.braces)) {
                        word.push(c);
                    }
                    return Some(Token::Text(word));
                }
                _ => return self.chars.next().map(Token::Sign),
            }
        }
    }
}

fn in_word(c: char, braces: bool) -> bool {
    if matches!(c, '{' | '}') {
        return !braces;
    }
    !matches!(c, '\0'..=' ' | '/' | '"' | '\'' | ';' | '=' | '\u{81}'..='\u{9f}')
}

impl Tokens<'_> {
    /// A slash begins a comment to the end of the line, or to `*/`. Returns `None` if the text ends in it.
    fn comment(&mut self) -> Option<()> {
        self.chars.next();
        if self.chars.next_if_eq(&'*').is_none() {
            while self.chars.next_if(|c| !matches!(c, '\n' | '\r')).is_some() {}
            return Some(());
        }
        let mut before = '\0';
        loop {
            let c = self.chars.next()?;
            if (before, c) == ('*', '/') {
                return Some(());
            }
            before = c;
        }
    }

    /// The text up to the closing quote. The end of a line closes it, too.
    fn quoted(&mut self, quote: char) -> String {
        let mut text = String::new();
        while let Some(c) = self.chars.next_if(|c| !matches!(c, '\n' | '\r')) {
            match c {
                _ if c == quote => break,
                '\\' => text.extend(self.escaped()),
                _ => text.push(c),
            }
        }
        text
    }

    /// The character after a backslash: `n` is a new line, `101` is `A`, and most stand for themselves.
    fn escaped(&mut self) -> Option<char> {
        let c = self.chars.next()?;
        Some(match c {
            'a' => '\x07',
            'b' => '\x08',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\x0b',
            '0'..='7' => {
                let mut code = c.to_digit(8)?;
                for _ in 0..if c <= '3' { 2 } else { 1 } {
                    let Some(digit) = self.chars.next_if(|c| c.is_digit(8)) else { break };
                    code = code * 8 + digit.to_digit(8)?;
                }
                char::from_u32(code)?
            }
            other => other,
        })
    }
}
