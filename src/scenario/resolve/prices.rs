//! The places of a scenario, where its users and its servers are, and the prices of the providers at these places.

use super::names::{checked_name, index_of};
use crate::language::prices::PricesText;
use crate::language::schema::At;
use crate::text::diagnostic::{Checked, Span};
use pessimist_kernel::{CLIENTS, NodeSelector, Plan};
use pessimist_node::{NodeId, SortedMap, SortedSet};

/// A site, or a single node if the scenario has no sites.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The name of the site or node.
    pub name: String,
    /// The nodes that request operations, and all other nodes of the group `client`.
    pub users: Vec<NodeId>,
    /// All other nodes.
    pub servers: Vec<NodeId>,
}

/// Returns the places of a scenario, in the order of the file.
pub fn places(plan: &Plan) -> Vec<Place> {
    let users = users(plan);
    let place = |name: &str, nodes: &[NodeId]| {
        let (users, servers) = nodes.iter().partition(|node| users.contains(node));
        Place { name: name.to_owned(), users, servers }
    };
    match plan.topology.sites() {
        [] => plan.cluster.ids().map(|node| place(plan.cluster.name(node), &[node])).collect(),
        sites => sites.iter().map(|site| place(&site.name, &site.nodes)).collect(),
    }
}

fn users(plan: &Plan) -> SortedSet<NodeId> {
    let cluster = &plan.cluster;
    let has_others = cluster.groups().len() > 1;
    let mut users: SortedSet<NodeId> = cluster.group(CLIENTS).iter().copied().filter(|_| has_others).collect();
    for asker in plan.rules.iter().filter_map(|rule| rule.action.asker()) {
        match asker {
            NodeSelector::Node(node) => drop(users.insert(*node)),
            NodeSelector::Each(group) | NodeSelector::AnyOf(group) => {
                users.extend(cluster.group(group).iter().copied())
            }
            _ => {}
        }
    }
    users
}

/// Prices, and where they come from.
#[derive(Clone, Debug, PartialEq)]
pub struct Prices {
    pub currency: String,
    /// A day on which these prices were valid, such as `2026-10-28`.
    pub date: String,
    /// The price list.
    pub source: String,
    /// The providers, in the order of the file.
    pub providers: Vec<Provider>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Provider {
    pub name: String,
    /// Its sites, as indices into the [places](places) of the scenario.
    pub sites: Vec<usize>,
    /// The price of a server for a month.
    pub server: f64,
    /// The price of a gigabyte that is sent from one of its sites to another.
    pub between: f64,
    /// The price of a gigabyte that is sent to users or to other providers.
    pub out: f64,
}

/// Maximum length of a currency in characters. Amounts are printed in narrow columns.
const CURRENCY: usize = 8;

/// Resolves the sites of the providers, and checks that each server has a price.
pub fn resolve(plan: &Plan, text: &At<PricesText>) -> Checked<Prices> {
    let PricesText { currency, date, source, providers } = &text.value;
    let is_short = (1..=CURRENCY).contains(&currency.value.chars().count());
    if !is_short || currency.value.contains(char::is_whitespace) {
        return Err(currency.mistake(format!("{:?} is not a currency", currency.value)).label("such as \"EUR\""));
    }
    if !is_date(&date.value) {
        let mistake = date.mistake(format!("{:?} is not a date", date.value));
        return Err(mistake.label("write year-month-day, such as \"2026-10-28\""));
    }
    if source.value.trim().is_empty() {
        let mistake = source.mistake("prices need a source");
        return Err(mistake.label("name the price list; for invented prices write \"example\""));
    }
    let names = || plan.topology.sites().iter().map(|site| site.name.as_str());
    let (mut taken, mut called): (SortedMap<usize, &Span>, SortedMap<&str, &Span>) = Default::default();
    let mut resolved = vec![];
    for (name, provider) in &providers.value.0 {
        checked_name(name, "the name of a provider")?;
        if let Some(first) = called.insert(&name.value, &name.span) {
            let mistake = name.mistake(format!("the provider {:?} is given twice", name.value));
            return Err(mistake.related(first.clone(), "first here"));
        }
        let mut sites = vec![];
        for site in &provider.sites.value {
            let index = index_of(site, "site", names())?;
            if let Some(first) = taken.insert(index, &site.span) {
                let mistake = site.mistake(format!("the site {:?} cannot have two prices", site.value));
                return Err(mistake.related(first.clone(), "first here"));
            }
            sites.push(index);
        }
        let (server, between, out) = (provider.server.0, provider.between.0, provider.out.0);
        resolved.push(Provider { name: name.value.clone(), sites, server, between, out });
    }
    let is_unpriced = |(index, place): &(usize, Place)| !place.servers.is_empty() && !taken.contains_key(index);
    if let Some((_, place)) = places(plan).into_iter().enumerate().find(is_unpriced) {
        return Err(providers
            .mistake(format!("the servers at {:?} have no price", place.name))
            .note("add the site to a provider; for a server of your own, write one with  server: \"0/month\""));
    }
    Ok(Prices {
        currency: currency.value.clone(),
        date: date.value.clone(),
        source: source.value.clone(),
        providers: resolved,
    })
}

/// Returns whether a text has the form of a date, such as `2026-10-28`.
fn is_date(text: &str) -> bool {
    let parts: Vec<&str> = text.split('-').collect();
    let [year, month, day] = parts[..] else { return false };
    let number = |text: &str, digits: usize| {
        let is_number = text.len() == digits && text.bytes().all(|byte| byte.is_ascii_digit());
        text.parse::<u32>().ok().filter(|_| is_number)
    };
    number(year, 4).is_some()
        && number(month, 2).is_some_and(|month| (1..=12).contains(&month))
        && number(day, 2).is_some_and(|day| (1..=31).contains(&day))
}
