//! Checks and forms that the settings of many protocols share.

use pessimist_node::LocalSpan;

/// Rejects a span of zero, and suggests the usual value.
pub fn check_span(name: &str, span: LocalSpan, usual: &str) -> Result<(), String> {
    match span {
        LocalSpan::ZERO => Err(format!("expected {name} to be longer than 0s, found 0s; {usual} is usual")),
        _ => Ok(()),
    }
}

/// Returns the number at the end of a node's name.
pub fn final_number(name: &str) -> Option<u64> {
    let digits = name.bytes().rev().take_while(u8::is_ascii_digit).count();
    name[name.len() - digits..].parse().ok()
}

/// Defines the settings of a protocol with a bug, as the type `Config { bug: Bug, raft: RaftConfig }`: the bug, and the settings of the correct
/// protocol. Scenarios use the names of both fields.
macro_rules! settings_with_bug {
    ($config:ident { bug: $bug:ty, $correct:ident: $settings:ty }) => {
        #[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct $config {
            /// The bug.
            pub bug: $bug,
            /// All other settings, as for the correct protocol.
            #[serde(default)]
            pub $correct: $settings,
        }

        impl $config {
            /// Checks the settings like the correct protocol.
            pub fn check_within(&self, cluster: &pessimist_node::Cluster) -> Result<(), String> {
                self.$correct.check_within(cluster)
            }
        }
    };
}
pub(super) use settings_with_bug;
