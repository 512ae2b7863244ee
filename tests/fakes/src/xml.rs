//! XML as a strict peer reads it: whatever is not well formed is refused.

use anyhow::{Context, Result, bail};
use quick_xml::NsReader;
use quick_xml::escape::unescape;
use quick_xml::events::Event;
use quick_xml::name::ResolveResult;

#[derive(Debug, Default)]
pub struct Element {
    pub namespace: String,
    pub name: String,
    pub attributes: Vec<(String, String)>,
    pub children: Vec<Element>,
    pub content: String,
}

impl Element {
    pub fn read(text: &str) -> Result<Self> {
        let (mut reader, mut open) = (NsReader::from_str(text), vec![Self::default()]);
        reader.config_mut().expand_empty_elements = true;
        loop {
            let (namespace, event) = reader.read_resolved_event()?;
            let namespace = match namespace {
                ResolveResult::Bound(namespace) => namespace.into_inner().to_owned(),
                ResolveResult::Unbound => String::new(),
                ResolveResult::Unknown(prefix) => bail!("the prefix {prefix:?} is not declared"),
            };
            let inner = open.last_mut().context("an end too many")?;
            match event {
                Event::Start(start) => {
                    let name = start.local_name().into_inner().to_owned();
                    let mut element = Self { namespace, name, ..Self::default() };
                    for one in start.attributes() {
                        let one = one?;
                        element.attributes.push((one.key.0.to_owned(), one.value.to_string()));
                    }
                    open.push(element);
                }
                Event::End(_) => {
                    let whole = open.pop();
                    open.last_mut().context("an end too many")?.children.extend(whole);
                }
                Event::Text(text) => inner.content.push_str(&text),
                Event::GeneralRef(name) => {
                    inner.content.push_str(&unescape(&format!("&{};", &*name))?);
                }
                Event::Eof => break,
                _ => {}
            }
        }
        let document = open.pop().filter(|_| open.is_empty());
        document.and_then(|mut it| it.children.pop()).context("the XML has no whole root")
    }

    /// The first element at a path such as `Body/Probe`.
    pub fn at(&self, path: &str) -> Option<&Self> {
        path.split('/').try_fold(self, |at, name| at.children.iter().find(|one| one.name == name))
    }

    pub fn text(&self, path: &str) -> &str {
        self.at(path).map_or("", |found| found.content.trim())
    }

    pub fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }
}
