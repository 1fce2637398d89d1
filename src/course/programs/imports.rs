//! Reads the imports of a program, and follows them to its other files.

use super::tokens::{Kind, Token, closing, tokens};
use crate::SourceText;
use pessimist_program::Language;
use std::collections::BTreeSet;
use std::ops::Range;

/// The import of one module.
pub(super) struct Import<'a> {
    /// The module as it is written: `os.path`, `..log`, `./log.mjs`.
    pub module: String,
    pub line: usize,
    /// In Python's `from a import b`, the names after `import`. They can be modules too.
    members: Vec<String>,
    /// The names that it defines; empty if they are not known.
    names: Vec<&'a str>,
    /// The indices of its tokens.
    pub span: Range<usize>,
}

impl Import<'_> {
    /// Returns whether the file may use the module. `all` are the file's imports.
    pub fn is_used(&self, language: Language, tokens: &[Token], all: &[Import]) -> bool {
        let is_free = |index: usize| {
            (index == 0 || !tokens[index - 1].is(".")) && all.iter().all(|import| !import.span.contains(&index))
        };
        self.names.is_empty()
            || self.names.iter().any(|name| {
                let uses: Vec<usize> = (0..tokens.len()).filter(|&it| tokens[it].is(name) && is_free(it)).collect();
                // Editors add imports for names such as `request`.
                let is_shadowed = language == Language::Python && uses.iter().any(|&index| is_bound(tokens, index));
                !uses.is_empty() && !is_shadowed
            })
    }
}

/// Returns whether Python binds the name at this index: as a variable, a parameter or a keyword argument.
fn is_bound(tokens: &[Token], index: usize) -> bool {
    let is = |index: usize, word| tokens.get(index).is_some_and(|token| token.is(word));
    let before = index.wrapping_sub(1);
    let parameters_end =
        tokens[..index].iter().rposition(|token| token.is("def")).and_then(|def| closing(tokens, def + 2));
    let is_parameter = parameters_end.is_some_and(|end| index < end) && (is(before, "(") || is(before, ","));
    is_parameter || is(before, "for") || is(index + 1, "=") && !is(index + 2, "=")
}

/// Returns the main file, and then the files among `paths` that it imports, also indirectly. So a script that a student keeps next to the
/// program does no harm. In Go, all files of a folder are one package. Java needs no import for a class, so there a file's name counts.
pub(crate) fn follow_imports(
    language: Language,
    main: String,
    mut paths: Vec<String>,
    read: &dyn Fn(&str) -> Result<String, String>,
) -> Result<Vec<SourceText>, String> {
    let mut sources = vec![(language.main_file().to_owned(), main)];
    let mut wanted = BTreeSet::new();
    let mut has_other_roots = false;
    let mut next = 0;
    while let Some((path, text)) = sources.get(next) {
        let tokens = tokens(language, text);
        match language {
            Language::Java => {
                wanted.extend(tokens.iter().filter(|it| it.kind == Kind::Name).map(|it| it.text.to_owned()))
            }
            Language::Python => {
                wanted.extend(imports(language, &tokens).iter().flat_map(|it| python_files(path, it)))
            }
            Language::Go => wanted.extend(imports(language, &tokens).into_iter().map(|it| it.module)),
            _ => wanted.extend(imports(language, &tokens).iter().map(|it| relative_to(path, &it.module))),
        }
        has_other_roots |= tokens.windows(3).any(|three| three[0].is("sys") && three[2].is("path"));
        let found = paths.extract_if(.., |path| match language {
            Language::Go if path.ends_with("_test.go") => false,
            Language::Go => !path.contains('/') || wanted.iter().any(|package| is_in_package(path, package)),
            Language::Java => path.trim_end_matches(".java").split('/').all(|name| wanted.contains(name)),
            _ => {
                wanted.contains(path) || has_other_roots && wanted.iter().any(|it| path.ends_with(&format!("/{it}")))
            }
        });
        for path in found {
            let text = read(&path)?;
            sources.push((path, text));
        }
        next += 1;
    }
    Ok(sources)
}

/// Returns whether a file in Go is in the package that an import names. The name of the student's module stands before its folder.
pub(super) fn is_in_package(file: &str, package: &str) -> bool {
    file.rsplit_once('/').is_some_and(|(folder, _)| package.ends_with(&format!("/{folder}")))
}

/// Returns the path that a file means by a relative one, such as `../log.mjs`.
pub(crate) fn relative_to(file: &str, relative: &str) -> String {
    let mut names: Vec<&str> = file.split('/').collect();
    names.pop();
    for name in relative.split('/') {
        match name {
            "" | "." => {}
            ".." => drop(names.pop()),
            _ => names.push(name),
        }
    }
    names.join("/")
}

/// Returns the files that an import in this file can load: its packages, its module, and its members.
fn python_files(file: &str, import: &Import) -> Vec<String> {
    let dotted = import.module.trim_start_matches('.');
    let module = match import.module.len() - dotted.len() {
        0 => dotted.replace('.', "/"),
        dots => relative_to(file, &("../".repeat(dots - 1) + &dotted.replace('.', "/"))),
    };
    let packages = module.match_indices('/').map(|(end, _)| module[..end].to_owned());
    let members = import.members.iter().map(|member| format!("{module}/{member}"));
    let stems = packages.chain([module.clone()]).chain(members);
    stems.flat_map(|stem| [format!("{stem}.py"), format!("{stem}/__init__.py")]).collect()
}

/// Returns the imports of a file.
pub(super) fn imports<'a>(language: Language, tokens: &[Token<'a>]) -> Vec<Import<'a>> {
    let mut reader = Reader { tokens, start: 0, next: 0, found: Vec::new() };
    while let Some(token) = tokens.get(reader.next) {
        reader.start = reader.next;
        reader.next += 1;
        match language {
            Language::Python if token.is("from") => reader.python_from(),
            Language::Python if token.is("import") => reader.python_import(),
            Language::JavaScript if token.is("import") || token.is("from") => reader.javascript(),
            Language::Go if token.is("import") => reader.go(),
            Language::Java if token.is("import") => reader.java(),
            _ => {}
        }
    }
    reader.found
}

/// Reads the rest of a statement whose first token has the index `start`.
struct Reader<'a, 'b> {
    tokens: &'b [Token<'a>],
    start: usize,
    next: usize,
    found: Vec<Import<'a>>,
}

impl<'a> Reader<'a, '_> {
    fn take_if(&mut self, fits: impl Fn(&Token) -> bool) -> Option<Token<'a>> {
        // In Python, a backslash continues the line.
        self.next += usize::from(self.tokens.get(self.next)?.is("\\"));
        let token = self.tokens.get(self.next).filter(|token| fits(token))?;
        self.next += 1;
        Some(*token)
    }

    fn skip(&mut self, word: &str) -> bool {
        self.take_if(|token| token.is(word)).is_some()
    }

    /// Reads names with dots between them.
    fn path(&mut self) -> Vec<&'a str> {
        let mut names = Vec::new();
        while let Some(name) = self.take_if(|token| token.kind == Kind::Name && !token.is("import")) {
            names.push(name.text);
            if !self.skip(".") {
                break;
            }
        }
        names
    }

    fn add(&mut self, module: String, members: Vec<String>, names: Vec<&'a str>) {
        let line = self.tokens[self.next - 1].line;
        self.found.push(Import { module, line, members, names, span: self.start..self.next });
    }

    /// Reads `a.b as c, d`. Returns each path with the name that it defines.
    fn python_list(&mut self) -> Vec<(String, &'a str)> {
        let mut list = Vec::new();
        loop {
            let path = self.path();
            let alias = if self.skip("as") { self.path() } else { Vec::new() };
            list.extend(alias.first().or(path.first()).map(|name| (path.join("."), *name)));
            if !self.skip(",") {
                return list;
            }
        }
    }

    fn python_import(&mut self) {
        for (module, name) in self.python_list() {
            self.add(module, Vec::new(), vec![name]);
        }
    }

    fn python_from(&mut self) {
        let mut module = String::new();
        while self.skip(".") {
            module.push('.');
        }
        module += &self.path().join(".");
        // The line after `yield from` or `raise .. from` can begin with an import of its own.
        let is_continued = self.tokens.get(self.next).is_some_and(|it| it.line == self.tokens[self.next - 1].line);
        if is_continued && self.skip("import") {
            self.skip("(");
            let (members, names) = self.python_list().into_iter().unzip();
            self.add(module, members, names);
        }
    }

    /// Reads `import .. from 'module'`, `import 'module'`, or the end of `export .. from 'module'`.
    fn javascript(&mut self) {
        let mut names = Vec::new();
        while self.tokens[self.start].is("import")
            && let Some(token) =
                self.take_if(|it| it.kind == Kind::Name || ["{", "}", ",", "*"].iter().any(|sign| it.is(sign)))
        {
            names.extend((token.kind == Kind::Name && !token.is("from") && !token.is("as")).then_some(token.text));
        }
        if let Some(module) = self.take_if(|token| token.kind == Kind::Text) {
            self.add(module.text.to_owned(), Vec::new(), names);
        }
    }

    /// Go refuses an unused import itself, so its names do not matter.
    fn go(&mut self) {
        let is_list = self.skip("(");
        while let Some(token) = self.take_if(|token| !token.is(")")) {
            if token.kind == Kind::Text {
                self.add(token.text.to_owned(), Vec::new(), Vec::new());
                if !is_list {
                    return;
                }
            }
        }
    }

    fn java(&mut self) {
        self.skip("static");
        let path = self.path();
        let name = path.last().copied().filter(|_| !self.skip("*"));
        self.add(path.join("."), Vec::new(), name.into_iter().collect());
    }
}
