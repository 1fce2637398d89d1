mod evidence;
mod facts;
mod states;
mod text;

use crate::{Condition, Names};
use pessimist_node::Cluster;

fn cluster() -> Cluster {
    Cluster::new([("replica", vec!["n1", "n2", "n3"]), ("client", vec!["c1"])]).unwrap()
}

fn names(cluster: &Cluster) -> Names<'_> {
    let keys = ["anna", "ben", "cart"].map(str::to_owned).to_vec();
    Names { cluster, keys: Some(keys), labels: Some(vec!["cut".to_owned()]), measures: vec!["Elections"] }
}

fn parsed(text: &str) -> Condition {
    Condition::parse(text, &names(&cluster())).unwrap_or_else(|problem| panic!("{}", problem.underlined(text)))
}
