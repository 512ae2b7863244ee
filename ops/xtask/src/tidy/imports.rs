//! The paths that one Rust file mentions, as they are written: in `use` items and in code,
//! the arguments of macros included. Whatever stands under `#[cfg(test)]` is left out.

use super::code;

/// A path as seen from the top of its file.
pub(super) struct Mention<'a> {
    pub(super) path: Vec<&'a str>,
    pub(super) line: usize,
}

#[derive(Default)]
pub(super) struct Imports<'a> {
    /// What the file itself needs. A re-export alone is not among it.
    pub(super) mentions: Vec<Mention<'a>>,
    /// Each name that a `use` introduces, with the path it stands for.
    pub(super) names: Vec<(&'a str, Vec<&'a str>)>,
    /// The child modules that are compiled for tests only.
    pub(super) test_modules: Vec<&'a str>,
}

const CFG_TEST: [&str; 7] = ["#", "[", "cfg", "(", "test", ")", "]"];

/// Reads source whose comments and literals are blanked.
pub(super) fn read(code: &str) -> Imports<'_> {
    let mut reader = Reader { tokens: tokens(code), ..Reader::default() };
    while reader.at < reader.tokens.len() {
        reader.step();
    }
    reader.imports
}

/// Words, `::`, `..` and single signs, each with its line.
fn tokens(code: &str) -> Vec<(&str, usize)> {
    let mut tokens = Vec::new();
    for (index, line) in code.lines().enumerate() {
        let mut rest = line.trim_start();
        while let Some(first) = rest.chars().next() {
            let length = match rest.find(|c| !code::is_word(c)) {
                Some(0) if rest.starts_with("::") || rest.starts_with("..") => 2,
                Some(0) => first.len_utf8(),
                end => end.unwrap_or(rest.len()),
            };
            tokens.push((&rest[..length], index + 1));
            rest = rest[length..].trim_start();
        }
    }
    tokens
}

#[derive(Default)]
struct Reader<'a> {
    tokens: Vec<(&'a str, usize)>,
    at: usize,
    /// For each open brace, whether it opened an inline module.
    braces: Vec<bool>,
    imports: Imports<'a>,
}

impl<'a> Reader<'a> {
    /// The token at a distance from the next one; empty outside the file.
    fn peek(&self, offset: isize) -> &'a str {
        let token = self.at.checked_add_signed(offset).and_then(|at| self.tokens.get(at));
        token.map_or("", |&(text, _)| text)
    }

    fn take(&mut self) -> &'a str {
        self.at += 1;
        self.peek(-1)
    }

    fn eat(&mut self, token: &str) -> bool {
        let is_next = self.peek(0) == token;
        self.at += usize::from(is_next);
        is_next
    }

    fn step(&mut self) {
        if (0..).zip(CFG_TEST).all(|(offset, token)| self.peek(offset) == token) {
            return self.skip_test_item();
        }
        let before = self.peek(-1);
        match self.take() {
            "{" => self.braces.push(self.peek(-3) == "mod"),
            "}" => drop(self.braces.pop()),
            "use" if self.peek(0) != "<" => {
                self.use_tree(Vec::new(), matches!(before, "pub" | ")"))
            }
            _ if matches!(before, "." | "::" | "fn") => {}
            word if word.starts_with(code::is_word) => self.path(word),
            _ => {}
        }
    }

    /// Skips an item, a statement, a field or a match arm.
    fn skip_test_item(&mut self) {
        let mut depth = 0_usize;
        let mut ends_at_comma = true;
        while !(self.peek(0).is_empty() || (depth == 0 && matches!(self.peek(0), "}" | ")"))) {
            match self.take() {
                "mod" if depth == 0 => self.imports.test_modules.push(self.peek(0)),
                "fn" | "impl" | "struct" | "enum" | "type" => ends_at_comma = false,
                ";" if depth == 0 => return,
                "," if depth == 0 && ends_at_comma => return,
                "}" if depth == 1 => return,
                "(" | "[" | "{" => depth += 1,
                ")" | "]" | "}" => depth = depth.saturating_sub(1),
                _ => {}
            }
        }
    }

    fn path(&mut self, first: &'a str) {
        let mut path = vec![first];
        while self.peek(1).starts_with(code::is_word) && self.eat("::") {
            path.push(self.take());
        }
        // A lone word in lower case that is not called is a local or a field.
        if path.len() > 1 || first.starts_with(char::is_uppercase) || self.peek(0) == "(" {
            self.mention(self.seen_from_top(path));
        }
    }

    fn use_tree(&mut self, mut path: Vec<&'a str>, is_public: bool) {
        self.eat("$");
        if self.eat("{") {
            while !self.eat("}") && !self.peek(0).is_empty() {
                self.use_tree(path.clone(), is_public);
                self.eat(",");
            }
            return;
        }
        let segment = self.take();
        if segment != "self" || path.is_empty() {
            path.push(segment);
        }
        if self.eat("::") {
            return self.use_tree(path, is_public);
        }
        let name = if self.eat("as") { self.take() } else { path.last().unwrap_or(&segment) };
        let path = self.seen_from_top(path);
        // A glob cannot be followed by name, so it counts as a need of the file that has it.
        if segment != "self" && (!is_public || segment == "*") {
            self.mention(path.clone());
        }
        if segment != "*" {
            self.imports.names.push((name, path));
        }
    }

    /// Drops each `super` that only leaves an inline module.
    fn seen_from_top(&self, mut path: Vec<&'a str>) -> Vec<&'a str> {
        let inline = self.braces.iter().filter(|is_module| **is_module).count();
        let inside = path.iter().take(inline).take_while(|segment| **segment == "super").count();
        path.split_off(inside)
    }

    fn mention(&mut self, path: Vec<&'a str>) {
        let line = self.tokens.get(self.at - 1).map_or(1, |&(_, line)| line);
        self.imports.mentions.push(Mention { path, line });
    }
}
