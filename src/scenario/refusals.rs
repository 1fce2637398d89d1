//! Errors in a scenario that are found after it was parsed: by the registry, by a protocol or by a search.

use crate::syntax::Node;
use crate::{Diagnostic, Mistake, ProtocolText, Scenario};
use pessimist_kernel::Unlisted;
use pessimist_kernel::search::NoSpace;
use pessimist_node::NodeId;

impl Scenario {
    /// Returns the error for settings that the protocol cannot read.
    pub(crate) fn unreadable_config(&self, mistake: Box<Mistake>) -> Diagnostic {
        self.diagnostic(match &self.variant {
            Some(_) => crate::language::variant::unknown_field(mistake, &self.text),
            None => mistake,
        })
    }

    /// Returns the error for an unknown protocol, with the nearest name and all names in `known`.
    pub fn unknown_protocol<'a>(&self, known: impl IntoIterator<Item = &'a str> + Clone) -> Diagnostic {
        let ProtocolText { name, name_span, .. } = &self.protocol;
        let mistake = Mistake::says(format!("there is no protocol {name} here")).at(name_span.clone());
        let help = "for your own protocol, add  --program FILE  or  --program FOLDER\n\
                    in Rust, use the program of your crate:  cargo run -- run FILE";
        self.diagnostic(mistake.one_of(name, known).note(help))
    }

    /// Rejects kinds of messages and timers that the protocol does not have, because a rule that waits for one would
    /// never apply.
    pub fn check_kinds(&self, messages: &[&str], timers: &[&str]) -> Result<(), Diagnostic> {
        self.kinds.check(&self.protocol.name, messages, timers).map_err(|mistake| self.diagnostic(mistake))
    }

    /// Rejects servers that clients cannot ask. `servers` are those of which the protocol's clients choose one.
    pub(super) fn check_contacts(&self, servers: Result<&[NodeId], &str>) -> Result<(), Diagnostic> {
        let Some(contacts) = &self.contacts else { return Ok(()) };
        let checked = contacts.check(&self.protocol.name, &self.plan.cluster, servers);
        checked.map_err(|mistake| self.diagnostic(mistake))
    }

    /// Returns the error for a configuration that the protocol rejects, with the protocol's own message. The error
    /// points at the first field that the message names.
    pub fn refused_config(&self, message: &str) -> Diagnostic {
        let mut words = message.split(|c: char| !c.is_alphanumeric() && c != '_');
        let field = words.find_map(|word| self.protocol.node.field(word));
        let span = field.map_or_else(|| self.protocol.name_span.clone(), |field| field.value.head());
        self.diagnostic(Mistake::says(message).at(span))
    }

    /// Returns the error for a scenario that cannot be searched. It points at the entry that prevents the search.
    pub fn refused_search(&self, why: NoSpace) -> Diagnostic {
        let NoSpace::Workload(unlisted) = why;
        let (rule, says, note) = match unlisted {
            Unlisted::Client(rule) => {
                (rule, "a search needs one particular client for this operation", "name the client in  by:")
            }
            Unlisted::Drawn(rule) => (
                rule,
                "this operation is random, and a search makes no random choices",
                "write one operation with one key",
            ),
            Unlisted::Waits(rule) => (
                rule,
                "a search runs operations in order, and this one waits for an event",
                "write  at:  instead of  on:",
            ),
            Unlisted::Endless(rule) => {
                (rule, "a search cannot finish if operations repeat forever", "limit their number with  times: 2")
            }
        };
        let entry = self.workload_entry(rule);
        self.diagnostic(Mistake::says(says).at(entry.map_or(0..0, Node::head)).note(note))
    }

    /// Returns the workload entry from which a rule was made.
    pub fn workload_entry(&self, rule: usize) -> Option<&Node> {
        self.tree.list("workload").get(rule - self.tree.list("faults").len())
    }
}
