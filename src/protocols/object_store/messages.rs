//! The objects in the bucket, and the requests for them.

use pessimist_node::{Datum, Key, NodeId, OperationId, SortedMap, node_value};
use std::sync::Arc;

pub type Name = Arc<str>;

/// The name of the object that lists all files with rows.
pub const MANIFEST: &str = "manifest";

/// A row: the name of its table, and its value.
pub type Row = (Key, Datum);

node_value! {
    /// The number of a request, which its answer repeats. Clients use the number of their operation.
    #[derive(Copy)]
    pub struct RequestId(pub u32);

    pub enum Object {
        /// A file with rows. It never changes.
        Rows(Arc<[Row]>),
        /// The list of all files.
        Manifest(Manifest),
    }

    /// The list of the files that belong to the database.
    #[derive(Default)]
    pub struct Manifest {
        /// Their names, in the order of their rows.
        pub files: Vec<Name>,
        /// For each writer, the last of its operations whose rows are in the files.
        pub commits: SortedMap<NodeId, OperationId>,
    }

    /// The requests to the bucket, and its answers.
    pub enum Msg {
        /// Read an object.
        Get(RequestId, Name),
        /// Write an object.
        Put(RequestId, Name, Object),
        /// Write an object if its version is still the same.
        PutIf {
            /// The number of the request.
            request: RequestId,
            name: Name,
            /// The version that the writer has read. 0 if there was no such object.
            version: u64,
            /// The new content.
            object: Object,
        },
        /// List the names of all objects.
        List(RequestId),
        /// Delete an object. There is no answer.
        Delete(Name),
        /// The answer to [`Msg::Get`].
        Found {
            /// The number of the request.
            request: RequestId,
            name: Name,
            /// The number of times that it was written.
            version: u64,
            object: Object,
        },
        /// The answer to [`Msg::Get`] if there is no such object.
        Missing(RequestId, Name),
        /// The answer to [`Msg::Put`].
        Saved(RequestId, Name),
        /// The answer to [`Msg::PutIf`]: the new version is in its place.
        Replaced(RequestId),
        /// The answer to [`Msg::PutIf`] if the object has another version.
        Refused(RequestId),
        /// The answer to [`Msg::List`].
        Names(RequestId, Arc<[Name]>),
    }
}

impl Msg {
    /// Returns the number of the request that this message answers; `None` if it is a request.
    pub fn answers(&self) -> Option<RequestId> {
        match self {
            Msg::Found { request, .. } | Msg::Missing(request, _) | Msg::Names(request, _) => Some(*request),
            Msg::Saved(request, _) | Msg::Replaced(request) | Msg::Refused(request) => Some(*request),
            Msg::Get(..) | Msg::Put(..) | Msg::PutIf { .. } | Msg::List(_) | Msg::Delete(_) => None,
        }
    }
}
