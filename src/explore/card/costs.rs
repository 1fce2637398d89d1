//! The monthly costs of a deployment.
//!
//! A month has 730 hours, as in price lists, and in all of them the load is that of the scenario. Each node that is not a user's is a
//! rented server. Providers charge for data that leaves a site: to another site of the same provider, or to users and other providers.
//! Sizes are those of [`wire_size`](pessimist_node::wire_size), without the headers of network protocols.

use pessimist_check::Traffic;
use pessimist_node::{NodeId, SimTime};
use pessimist_scenario::prices::HOURS_A_MONTH;
use pessimist_scenario::{Place, Prices};

/// The costs of a month, in the currency of the prices.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Costs {
    /// The price of the servers.
    pub servers: f64,
    /// The price of the traffic.
    pub traffic: f64,
    /// The data that leaves the sites of providers, in gigabytes.
    pub gigabytes: f64,
}

impl Costs {
    /// Returns the price of servers and traffic.
    pub fn total(&self) -> f64 {
        self.servers + self.traffic
    }

    /// Returns the mean over several runs.
    pub fn mean(runs: &[Costs]) -> Costs {
        let mean = |value: fn(&Costs) -> f64| runs.iter().map(value).sum::<f64>() / runs.len().max(1) as f64;
        Costs {
            servers: mean(|run| run.servers),
            traffic: mean(|run| run.traffic),
            gigabytes: mean(|run| run.gigabytes),
        }
    }
}

/// Computes the costs of a month that is like a run which ended at `end`.
pub(super) fn of_run(prices: &Prices, places: &[Place], traffic: &Traffic, end: SimTime) -> Costs {
    let site_of =
        |node: NodeId| places.iter().position(|place| place.servers.contains(&node) || place.users.contains(&node));
    let provider_of = |site: usize| prices.providers.iter().position(|provider| provider.sites.contains(&site));
    let rented = |provider: &pessimist_scenario::Provider| -> usize {
        provider.sites.iter().map(|site| places[*site].servers.len()).sum()
    };
    let servers = prices.providers.iter().map(|provider| rented(provider) as f64 * provider.server).sum();
    let mut costs = Costs { servers, ..Costs::default() };
    let hours = end.0 as f64 / 3.6e12;
    for ((from, to), bytes) in traffic.links() {
        let (Some(from), Some(to)) = (site_of(from), site_of(to)) else { continue };
        let Some(provider) = provider_of(from).filter(|_| from != to) else { continue };
        let is_own = provider_of(to) == Some(provider);
        let price = &prices.providers[provider];
        let gigabytes = bytes as f64 / 1e9 * HOURS_A_MONTH / hours;
        costs.gigabytes += gigabytes;
        costs.traffic += gigabytes * if is_own { price.between } else { price.out };
    }
    costs
}
