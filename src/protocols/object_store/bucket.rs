//! The bucket: it stores objects by name, and knows nothing about their content.

use super::{Config, Ctx, MANIFEST, Manifest, Msg, Name, Object};
use crate::words;
use pessimist_node::{Datum, Disk, Fact, Key, NodeId, SortedMap, SortedSet, node_value};

type Tables = SortedMap<Key, Vec<Datum>>;

node_value! {
    /// The bucket. Its memory equals the content of its disk.
    pub struct Bucket {
        conditional: bool,
        objects: Objects,
    }

    #[derive(Default)]
    pub struct Objects(SortedMap<Name, (u64, Object)>);

    pub enum Write {
        Put(Name, Object),
        Delete(Name),
    }
}

impl Disk for Objects {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Put(name, object) => {
                let version = self.version(&name) + 1;
                self.0.insert(name, (version, object));
            }
            Write::Delete(name) => {
                self.0.remove(&name);
            }
        }
    }
}

impl Objects {
    pub(super) fn version(&self, name: &str) -> u64 {
        self.0.get(name).map_or(0, |(version, _)| *version)
    }

    fn manifest(&self) -> Option<&Manifest> {
        match self.0.get(MANIFEST) {
            Some((_, Object::Manifest(manifest))) => Some(manifest),
            _ => None,
        }
    }

    /// Returns the rows of each table, as a reader would find them. A reader needs all files, so the error is the name of a missing one.
    fn tables(&self) -> Result<Tables, &Name> {
        let mut tables = Tables::new();
        for file in self.manifest().iter().flat_map(|manifest| &manifest.files) {
            let Some((_, Object::Rows(rows))) = self.0.get(file) else { return Err(file) };
            rows.iter().for_each(|(key, value)| tables.entry(key.clone()).or_default().push(value.clone()));
        }
        Ok(tables)
    }

    /// Returns whether a change of this object can change the rows that readers find.
    fn matters(&self, name: &Name) -> bool {
        **name == *MANIFEST || self.manifest().is_some_and(|manifest| manifest.files.contains(name))
    }
}

impl Bucket {
    pub fn boot(ctx: &mut Ctx, config: &Config, disk: &Objects) -> Self {
        disk.tables().unwrap_or_default().into_iter().for_each(|(key, rows)| ctx.observe(stored(key, Some(rows))));
        Bucket { conditional: config.conditional, objects: disk.clone() }
    }

    pub fn on_message(&mut self, ctx: &mut Ctx, from: NodeId, msg: Msg) {
        match msg {
            Msg::Get(request, name) => {
                let answer = match self.objects.0.get(&name).cloned() {
                    Some((version, object)) => Msg::Found { request, name, version, object },
                    None => Msg::Missing(request, name),
                };
                ctx.send(from, answer);
            }
            Msg::Put(request, name, object) => {
                self.save(ctx, Write::Put(name.clone(), object));
                ctx.send(from, Msg::Saved(request, name));
            }
            // Amazon S3, PutObject with the header If-Match or, for version 0, If-None-Match.
            Msg::PutIf { request, name, version, object } => {
                let current = self.objects.version(&name);
                if self.conditional && version != current {
                    let writer = ctx.cluster().name(from);
                    ctx.observe(Fact::note(format!(
                        "refuses {writer}'s {name}: {writer} has read version {version}, and this is version {current}"
                    )));
                    return ctx.send(from, Msg::Refused(request));
                }
                self.save(ctx, Write::Put(name, object));
                ctx.send(from, Msg::Replaced(request));
            }
            Msg::List(request) => ctx.send(from, Msg::Names(request, self.objects.0.keys().cloned().collect())),
            Msg::Delete(name) => self.save(ctx, Write::Delete(name)),
            _ => {}
        }
    }

    /// Writes to the disk. A real bucket does not know what its objects mean. This one declares the tables that a reader would find, for
    /// the judge and for people.
    fn save(&mut self, ctx: &mut Ctx, write: Write) {
        let (Write::Put(name, _) | Write::Delete(name)) = &write;
        let before = self.objects.matters(name).then(|| self.objects.tables().unwrap_or_default());
        self.objects.apply(write.clone());
        ctx.write(write);
        ctx.sync();
        let Some(before) = before else { return };
        let mut after = self.objects.tables().unwrap_or_default();
        let keys: SortedSet<Key> = before.keys().chain(after.keys()).cloned().collect();
        for key in keys.into_iter().filter(|key| before.get(key) != after.get(key)).collect::<Vec<_>>() {
            let rows = after.remove(&key);
            ctx.observe(stored(key, rows));
        }
    }

    pub fn knows(&self) -> Vec<String> {
        let files = self.objects.manifest().map(|manifest| manifest.files.as_slice()).unwrap_or_default();
        let listed = match self.objects.version(MANIFEST) {
            0 => "no manifest".to_owned(),
            version => format!("manifest {version}: {}", words::first_few(files.iter())),
        };
        let is_other = |name: &&Name| ***name != *MANIFEST && !files.contains(*name);
        let others: Vec<&Name> = self.objects.0.keys().filter(is_other).collect();
        let content = match self.objects.tables() {
            Ok(tables) => {
                words::held(tables.into_iter().map(|(key, rows)| format!("{key}={}", words::value(&list(rows)))))
            }
            Err(file) => format!("unreadable without {file}"),
        };
        let mut phrases = vec![listed, content];
        if !others.is_empty() {
            phrases.push(format!("not in the manifest: {}", words::first_few(others.iter())));
        }
        phrases
    }
}

fn list(rows: Vec<Datum>) -> Datum {
    Datum::List(rows.into())
}

fn stored(key: Key, rows: Option<Vec<Datum>>) -> Fact {
    Fact::Stored { key, values: rows.into_iter().map(list).collect() }
}
