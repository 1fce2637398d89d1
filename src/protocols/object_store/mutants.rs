//! Common mistakes of programs that write to an object store, made on purpose.

use super::{Config as CorrectConfig, MANIFEST, Manifest, Msg, Object, ObjectStore, tell_bucket};
use crate::mutant::{self, Mutation};
use crate::settings::settings_with_bug;
use pessimist_node::{Ctx, Node, NodeId, OperationId};
use serde::{Deserialize, Serialize};

pub type Mutant = mutant::Mutant<Bug>;

settings_with_bug! { Config { bug: Bug, store: CorrectConfig } }

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Bug {
    /// A writer that gets no answer to its commit commits again, without a look for itself in the manifest.
    CommitsAgain,
    /// Such a writer sees a newer manifest and believes that somebody else was faster. It deletes its file and reports a failure. But the
    /// manifest was its own, and names the file (ClickHouse, issue 112081, 2026; Apache Iceberg, pull request 2328, 2021).
    CleansUp,
    /// Such a writer looks for the name of its file. That is gone if the file was merged with others meanwhile.
    LooksForFile,
    /// The collector deletes every file that the manifest does not name, without a grace period.
    DeletesAtOnce,
    /// A reader reads all files in the bucket instead of those in the manifest.
    ListsFiles,
}

impl Mutation for Bug {
    type Protocol = ObjectStore;
    type Config = Config;

    fn read(config: &Config) -> (Self, CorrectConfig) {
        (config.bug, config.store)
    }

    fn on_message(&mut self, node: &mut ObjectStore, ctx: &mut Ctx<ObjectStore>, from: NodeId, mut msg: Msg) {
        let me = ctx.me();
        match (&mut *node, &mut msg) {
            (ObjectStore::Client(client), Msg::Found { request, object: Object::Manifest(manifest), .. }) => {
                let file = client.commit().map(|commit| commit.file.clone());
                let has_won = manifest.commits.get(&me) >= Some(&OperationId(request.0));
                match (&self, file) {
                    (Bug::ListsFiles, _) if client.reads(*request) => return ctx.send(from, Msg::List(*request)),
                    (Bug::CommitsAgain, Some(_)) => {
                        manifest.commits.remove(&me);
                    }
                    (Bug::LooksForFile, Some(file)) if !manifest.files.contains(&file) => {
                        manifest.commits.remove(&me);
                    }
                    (Bug::CleansUp, Some(file)) if has_won && !client.reads(*request) => {
                        tell_bucket(ctx, Msg::Delete(file));
                        return client.refuse_commit(ctx);
                    }
                    _ => {}
                }
            }
            (ObjectStore::Client(_), Msg::Names(request, names)) => {
                let files = names.iter().filter(|name| ***name != *MANIFEST).cloned().collect();
                let object = Object::Manifest(Manifest { files, ..Manifest::default() });
                msg = Msg::Found { request: *request, name: MANIFEST.into(), version: 0, object };
            }
            (ObjectStore::Collector(collector), Msg::Found { .. }) if *self == Bug::DeletesAtOnce => {
                collector.mark_all();
            }
            _ => {}
        }
        node.on_message(ctx, from, msg);
    }
}
