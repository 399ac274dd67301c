//! A minimal Rust lexer that distinguishes code from comments, strings and tests.

use std::iter::Peekable;
use std::str::Chars;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Token {
    /// One-based line on which the token starts.
    pub(crate) line: usize,
    pub(crate) kind: TokenKind,
    /// Whether the token is inside a `#[cfg(test)]` or `#[test]` item.
    pub(crate) in_test: bool,
}

/// The kind of a token. Comments produce no tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TokenKind {
    /// An identifier or keyword.
    Ident(String),
    /// The contents of a string literal, with escapes left as written.
    Str(String),
    /// A number, a character or a lifetime.
    Other,
    /// One character of punctuation.
    Punct(char),
}

impl Token {
    pub(crate) fn as_ident(&self) -> Option<&str> {
        match &self.kind {
            TokenKind::Ident(name) => Some(name),
            _ => None,
        }
    }

    pub(crate) fn as_string_literal(&self) -> Option<&str> {
        match &self.kind {
            TokenKind::Str(text) => Some(text),
            _ => None,
        }
    }

    /// Returns whether this token is the given identifier or punctuation character.
    pub(crate) fn is(&self, word: &str) -> bool {
        match &self.kind {
            TokenKind::Ident(name) => name == word,
            TokenKind::Punct(punct) => word.chars().eq([*punct]),
            TokenKind::Str(_) | TokenKind::Other => false,
        }
    }
}

/// Returns whether the tokens start with a space-separated pattern, such as `thread : : sleep`.
pub(crate) fn starts_with_pattern(tokens: &[Token], pattern: &str) -> bool {
    let mut tokens = tokens.iter();
    pattern.split_whitespace().all(|word| tokens.next().is_some_and(|token| token.is(word)))
}

/// Splits Rust source into tokens and marks those in test code.
pub(crate) fn tokenize(text: &str) -> Vec<Token> {
    let mut lexer = Lexer { rest: text.chars().peekable(), line: 1 };
    let mut tokens = Vec::new();
    loop {
        let line = lexer.line;
        match lexer.next_lexeme() {
            Lexeme::Token(kind) => tokens.push(Token { line, kind, in_test: false }),
            Lexeme::Trivia => {}
            Lexeme::End => break,
        }
    }
    mark_tests(&mut tokens);
    tokens
}

struct Lexer<'text> {
    rest: Peekable<Chars<'text>>,
    line: usize,
}

enum Lexeme {
    Token(TokenKind),
    Trivia,
    End,
}

impl Lexer<'_> {
    fn next_lexeme(&mut self) -> Lexeme {
        let Some(first) = self.bump() else { return Lexeme::End };
        match first {
            '/' if self.rest.peek() == Some(&'/') => self.line_comment(),
            '/' if self.rest.peek() == Some(&'*') => self.block_comment(),
            '"' => Lexeme::Token(TokenKind::Str(self.string())),
            '\'' => self.char_or_lifetime(),
            first if first.is_alphabetic() || first == '_' => self.ident_or_prefixed_literal(first),
            first if first.is_ascii_digit() => {
                self.take_ident_chars(String::new());
                Lexeme::Token(TokenKind::Other)
            }
            first if first.is_whitespace() => Lexeme::Trivia,
            punct => Lexeme::Token(TokenKind::Punct(punct)),
        }
    }

    fn bump(&mut self) -> Option<char> {
        let next = self.rest.next();
        self.line += usize::from(next == Some('\n'));
        next
    }

    fn bump_if(&mut self, expected: char) -> bool {
        self.rest.peek() == Some(&expected) && self.bump().is_some()
    }

    fn line_comment(&mut self) -> Lexeme {
        while self.rest.peek().is_some_and(|next| *next != '\n') {
            self.bump();
        }
        Lexeme::Trivia
    }

    fn block_comment(&mut self) -> Lexeme {
        let mut depth = 0;
        let mut previous = '/';
        while let Some(next) = self.bump() {
            match (previous, next) {
                ('/', '*') => depth += 1,
                ('*', '/') => depth -= 1,
                _ => {
                    previous = next;
                    continue;
                }
            }
            if depth == 0 {
                break;
            }
            // Use each character once: `/*/` opens a comment without closing it.
            previous = ' ';
        }
        Lexeme::Trivia
    }

    /// Consumes a string literal after its opening quote.
    fn string(&mut self) -> String {
        let mut text = String::new();
        while let Some(next) = self.bump() {
            match next {
                '"' => break,
                '\\' => {
                    text.push(next);
                    text.extend(self.bump());
                }
                _ => text.push(next),
            }
        }
        text
    }

    /// Consumes a raw string, including its hashes, after the `r` or `br` prefix.
    fn raw_string(&mut self) -> String {
        let mut hashes = 0;
        while self.bump_if('#') {
            hashes += 1;
        }
        self.bump_if('"');
        let end = format!("\"{}", "#".repeat(hashes));
        let mut text = String::new();
        while !text.ends_with(&end) {
            match self.bump() {
                Some(next) => text.push(next),
                None => return text,
            }
        }
        text.truncate(text.len() - end.len());
        text
    }

    /// Consumes a character literal or lifetime after its opening quote: `'a'`, `'a`.
    fn char_or_lifetime(&mut self) -> Lexeme {
        match self.bump() {
            Some('\\') => {
                self.bump();
                while self.bump().is_some_and(|next| next != '\'') {}
            }
            Some(first) if !self.bump_if('\'') && (first.is_alphanumeric() || first == '_') => {
                self.take_ident_chars(String::new());
            }
            _ => {}
        }
        Lexeme::Token(TokenKind::Other)
    }

    fn ident_or_prefixed_literal(&mut self, first: char) -> Lexeme {
        let name = self.take_ident_chars(first.to_string());
        let next = self.rest.peek().copied();
        let kind = match (name.as_str(), next) {
            ("r" | "br" | "cr", Some('"')) => TokenKind::Str(self.raw_string()),
            ("br" | "cr", Some('#')) => TokenKind::Str(self.raw_string()),
            ("r", Some('#')) => self.raw_string_or_ident(),
            ("b" | "c", Some('"')) => {
                self.bump();
                TokenKind::Str(self.string())
            }
            ("b", Some('\'')) => {
                self.bump();
                return self.char_or_lifetime();
            }
            _ => TokenKind::Ident(name),
        };
        Lexeme::Token(kind)
    }

    /// Consumes a raw string, or a raw identifier such as `r#type`, when `r` is followed by `#`.
    fn raw_string_or_ident(&mut self) -> TokenKind {
        let mut ahead = self.rest.clone();
        ahead.next();
        match ahead.next() {
            Some('"' | '#') => TokenKind::Str(self.raw_string()),
            _ => {
                self.bump();
                TokenKind::Ident(self.take_ident_chars(String::new()))
            }
        }
    }

    fn take_ident_chars(&mut self, mut word: String) -> String {
        while let Some(next) = self.rest.peek().copied().filter(|next| next.is_alphanumeric() || *next == '_')
        {
            word.push(next);
            self.bump();
        }
        word
    }
}

/// Marks the tokens of every item that has a test attribute.
fn mark_tests(tokens: &mut [Token]) {
    let mut index = 0;
    while index < tokens.len() {
        if starts_with_pattern(&tokens[index..], "# [") {
            let end_of_attribute = end_of_group(tokens, index + 1);
            let end = if is_test_attribute(&tokens[index..end_of_attribute]) {
                let end = end_of_item(tokens, end_of_attribute);
                tokens[index..end].iter_mut().for_each(|token| token.in_test = true);
                end
            } else {
                end_of_attribute
            };
            index = end;
        } else {
            index += 1;
        }
    }
}

fn is_test_attribute(attribute: &[Token]) -> bool {
    let mentions = |word: &str| attribute.iter().any(|token| token.is(word));
    starts_with_pattern(attribute, "# [ test ]")
        || (starts_with_pattern(attribute, "# [ cfg (") && mentions("test") && !mentions("not"))
}

/// Returns the index just past the bracketed group that starts at `open`.
fn end_of_group(tokens: &[Token], open: usize) -> usize {
    let mut depth = 0_usize;
    for (index, token) in tokens.iter().enumerate().skip(open) {
        match token.kind {
            TokenKind::Punct('(' | '[' | '{') => depth += 1,
            TokenKind::Punct(')' | ']' | '}') => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth == 0 {
            return index + 1;
        }
    }
    tokens.len()
}

/// Returns the index just past the closing brace or semicolon of the item at `start`.
fn end_of_item(tokens: &[Token], start: usize) -> usize {
    let mut index = start;
    while let Some(token) = tokens.get(index) {
        match token.kind {
            TokenKind::Punct('{') => return end_of_group(tokens, index),
            TokenKind::Punct('(' | '[') => index = end_of_group(tokens, index),
            TokenKind::Punct(';') => return index + 1,
            _ => index += 1,
        }
    }
    tokens.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identifiers(text: &str) -> Vec<String> {
        tokenize(text).iter().filter_map(|token| token.as_ident().map(str::to_owned)).collect()
    }

    fn string_literals(text: &str) -> Vec<String> {
        tokenize(text).iter().filter_map(|token| token.as_string_literal().map(str::to_owned)).collect()
    }

    #[test]
    fn skips_comments() {
        assert_eq!(identifiers("a // b\nc /* d /* e */ f */ g /*/ h */ i //! j"), ["a", "c", "g", "i"]);
        assert_eq!(identifiers("/// a\nb //"), ["b"]);
    }

    #[test]
    fn lexes_string_literals() {
        let text = r####"a("one", r"two \", r#"th"ree"#, b"four", "fi\"ve", "") b"####;
        assert_eq!(string_literals(text), ["one", r"two \", "th\"ree", "four", "fi\\\"ve", ""]);
        assert_eq!(identifiers(text), ["a", "b"]);
    }

    #[test]
    fn chars_and_lifetimes_are_not_idents_or_strings() {
        assert_eq!(identifiers(r#"a<'b>('c', '"', '\'', '\u{4e2d}', b'd', '中') e &'_ f"#), ["a", "e", "f"]);
        assert_eq!(string_literals(r#"'"' "a" '"'"#), ["a"]);
    }

    #[test]
    fn lexes_numbers_and_raw_identifiers() {
        assert_eq!(identifiers("1_000u64 r#type 0xff 1.5f64 x1"), ["type", "x1"]);
    }

    #[test]
    fn lines_are_counted() {
        let text = "a\n/* \n */ b \"\n\n\" c\n'\\n' d";
        let lines: Vec<_> = tokenize(text)
            .iter()
            .filter(|token| token.as_ident().is_some())
            .map(|token| token.line)
            .collect();
        assert_eq!(lines, [1, 3, 5, 6]);
    }

    #[test]
    fn tests_are_marked() {
        let text = "fn a() {} #[cfg(test)] mod tests { fn b() { c([1; 2]) } } fn d() {}
            #[test] fn e(x: [u8; 2]) { f } #[cfg(not(test))] fn g() {} #[derive(Debug)] struct H;
            #[cfg(test)] use i; #[cfg(all(test, unix))] #[expect(x)] fn j() {} fn k() {}";
        let non_test: Vec<String> = tokenize(text)
            .iter()
            .filter(|token| !token.in_test)
            .filter_map(|token| token.as_ident().map(str::to_owned))
            .collect();
        assert_eq!(non_test.join(" "), "fn a fn d cfg not test fn g derive Debug struct H fn k");
    }

    #[test]
    fn matches_token_patterns() {
        let list = tokenize("thread::sleep(x)");
        assert!(starts_with_pattern(&list, "thread : : sleep"));
        assert!(!starts_with_pattern(&list, "thread : sleep"));
        assert!(!starts_with_pattern(&list[3..], "sleep ( x ) )"));
    }

    #[test]
    fn terminates_on_malformed_input() {
        for text in ["\"", "r#\"", "/*", "'", "'\\", "#[", "#[cfg(test)]", "#[test] fn a(", "r#"] {
            tokenize(text);
        }
    }
}
