//! Flattens Rust source into tokens, omitting comments and marking test code.

use proc_macro2::{Delimiter, LexError, Span, TokenStream, TokenTree};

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
    // Checks call this for every token, so reject most of them without splitting the pattern.
    match (tokens, pattern.as_bytes()) {
        ([Token { kind: TokenKind::Ident(name), .. }, ..], [first, ..]) if name.as_bytes()[0] != *first => {
            return false;
        }
        ([Token { kind: TokenKind::Punct(punct), .. }, ..], [first, ..]) if *punct != char::from(*first) => {
            return false;
        }
        _ => {}
    }
    let mut tokens = tokens.iter();
    pattern.split_whitespace().all(|word| tokens.next().is_some_and(|token| token.is(word)))
}

/// Splits Rust source into tokens and marks those in test code.
pub(crate) fn tokenize(text: &str) -> Result<Vec<Token>, LexError> {
    let mut tokens = Vec::new();
    flatten(text.parse()?, &mut tokens);
    mark_tests(&mut tokens);
    Ok(tokens)
}

fn flatten(stream: TokenStream, tokens: &mut Vec<Token>) {
    let token = |span: Span, kind| Token { line: span.start().line, kind, in_test: false };
    let mut trees = stream.into_iter();
    while let Some(tree) = trees.next() {
        let span = tree.span();
        match tree {
            TokenTree::Group(group) => {
                let (open, close) = match group.delimiter() {
                    Delimiter::Brace => ('{', '}'),
                    Delimiter::Bracket => ('[', ']'),
                    Delimiter::Parenthesis | Delimiter::None => ('(', ')'),
                };
                tokens.push(token(span, TokenKind::Punct(open)));
                flatten(group.stream(), tokens);
                tokens.push(token(group.span_close(), TokenKind::Punct(close)));
            }
            TokenTree::Ident(name) => {
                tokens.push(token(span, TokenKind::Ident(name.to_string().replace("r#", ""))));
            }
            // A doc comment becomes a `#[doc = "…"]` attribute whose `#` spans the whole comment.
            TokenTree::Punct(punct) if punct.as_char() == '#' && span.byte_range().len() > 1 => {
                trees.find(|tree| matches!(tree, TokenTree::Group(_)));
            }
            TokenTree::Punct(punct) if punct.as_char() == '\'' => {
                trees.next();
                tokens.push(token(span, TokenKind::Other));
            }
            TokenTree::Punct(punct) => tokens.push(token(span, TokenKind::Punct(punct.as_char()))),
            TokenTree::Literal(literal) => {
                let source = literal.to_string();
                let quoted = source.split_once('"').and_then(|(_, rest)| rest.rsplit_once('"'));
                tokens.push(token(
                    span,
                    quoted.map_or(TokenKind::Other, |(text, _)| TokenKind::Str(text.to_owned())),
                ));
            }
        }
    }
}

/// Splits a snake-case or camel-case identifier into lowercase words.
pub(crate) fn split_words(name: &str) -> Vec<String> {
    let is_camel_case = name.contains(char::is_lowercase);
    let mut snake_case = String::new();
    for ch in name.chars() {
        if is_camel_case && ch.is_uppercase() {
            snake_case.push('_');
        }
        snake_case.push(ch.to_ascii_lowercase());
    }
    snake_case.split('_').map(str::to_owned).collect()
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
        tokenize(text).unwrap().iter().filter_map(|token| token.as_ident().map(str::to_owned)).collect()
    }

    fn string_literals(text: &str) -> Vec<String> {
        tokenize(text)
            .unwrap()
            .iter()
            .filter_map(|token| token.as_string_literal().map(str::to_owned))
            .collect()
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
            .unwrap()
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
            .unwrap()
            .iter()
            .filter(|token| !token.in_test)
            .filter_map(|token| token.as_ident().map(str::to_owned))
            .collect();
        assert_eq!(non_test.join(" "), "fn a fn d cfg not test fn g derive Debug struct H fn k");
    }

    #[test]
    fn matches_token_patterns() {
        // This is only input for the tokenizer; nothing sleeps.
        let list = tokenize("thread::sleep(x)").unwrap();
        assert!(starts_with_pattern(&list, "thread : : sleep"));
        assert!(!starts_with_pattern(&list, "thread : sleep"));
        assert!(!starts_with_pattern(&list[3..], "sleep ( x ) )"));
    }

    #[test]
    fn rejects_malformed_input() {
        for text in ["\"", "r#\"", "/*", "'", "'\\", "#[", "#[test] fn a(", "r#"] {
            assert!(tokenize(text).is_err(), "{text}");
        }
    }
}
