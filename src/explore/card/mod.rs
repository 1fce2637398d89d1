//! The decision card: what a deployment costs, how long its users wait, and what is lost if a site or a provider vanishes.
//!
//! Each deployment is a scenario or one of its variants. It runs several times with the same seeds:
//!
//! - *without faults*: the scenario's own faults are replaced by marks, so that operations which wait for them still happen. These runs
//!   give the costs and the usual waits.
//! - *with the loss of a site*, once for each site with servers: in the middle of the run all its servers crash, their disks are wiped,
//!   the messages that they are sending are lost, and nobody replaces them. Its users remain.
//! - *with the loss of a provider*, once for each provider in the scenario's prices: the same at all its sites at once.
//!
//! Instead of being destroyed, the servers can return after some time with their disks: an outage.
//!
//! [`Place`] defines users and servers, and `costs` the rule for a month.

mod costs;
mod damage;

#[cfg(test)]
mod tests;

pub use costs::Costs;
pub use damage::{Damage, Outcome, Service, Waits};

use pessimist_check::Traffic;
use pessimist_kernel::{
    Action, Law, LinkAction, LinkSelector, NodeAction, NodeSelector, Plan, Rule, Trigger, UNNAMED,
};
use pessimist_node::{NodeId, SimSpan, SimTime};
use pessimist_scenario::{CheckedRun, Failure, Place, Prices, Runner, Scenario, places};

/// A scenario as one of the choices on a card.
pub struct Deployment {
    plan: Plan,
    places: Vec<Place>,
    prices: Option<Prices>,
    losses: Vec<Loss>,
    outage: Option<SimSpan>,
}

/// The loss of a site or of a provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The name of the site or provider. Without sites, each server counts as a site.
    pub name: String,
    /// Whether this is a provider.
    pub is_provider: bool,
    /// The servers that are lost.
    pub servers: Vec<NodeId>,
}

impl Deployment {
    /// Prepares a scenario. With `outage`, lost servers return after this time with their disks. Returns an error if the scenario cannot
    /// be a choice on a card.
    pub fn new(scenario: &Scenario, outage: Option<SimSpan>) -> Result<Self, String> {
        let plan = &scenario.plan;
        if plan.schedule.is_some() || plan.rules.iter().any(|rule| matches!(rule.trigger, Trigger::Event { .. })) {
            return Err("the order of events is fixed, at least in part, so nothing else can fail".to_owned());
        }
        if !plan.rules.iter().any(|rule| rule.action.asker().is_some()) {
            return Err("nobody uses this system: the card needs a workload".to_owned());
        }
        let middle = SimSpan(plan.until.0 / 2);
        if outage.is_some_and(|outage| outage >= middle) {
            return Err(format!("an outage begins in the middle of the run, and must be shorter than {middle}"));
        }
        let places = places(plan);
        let site =
            |place: &Place| Loss { name: place.name.clone(), is_provider: false, servers: place.servers.clone() };
        let mut losses: Vec<Loss> = places.iter().map(site).collect();
        for provider in scenario.prices().iter().flat_map(|prices| &prices.providers) {
            let servers = provider.sites.iter().flat_map(|site| places[*site].servers.iter().copied()).collect();
            losses.push(Loss { name: provider.name.clone(), is_provider: true, servers });
        }
        losses.retain(|loss| !loss.servers.is_empty());
        if losses.is_empty() {
            return Err("this system has no servers: every node belongs to a user".to_owned());
        }
        Ok(Deployment { plan: calm(plan), places, prices: scenario.prices().cloned(), losses, outage })
    }

    /// Returns the losses, sites first.
    pub fn losses(&self) -> &[Loss] {
        &self.losses
    }

    /// Returns the prices, if the scenario has them.
    pub fn prices(&self) -> Option<&Prices> {
        self.prices.as_ref()
    }

    /// Returns whether the scenario has sites. Without them, each server counts as one.
    pub fn has_sites(&self) -> bool {
        !self.plan.topology.sites().is_empty()
    }

    /// Returns the time from the loss to the end of the run.
    pub fn rest(&self) -> SimSpan {
        self.plan.until.since(self.moment())
    }

    /// Returns the time at which the servers are lost.
    fn moment(&self) -> SimTime {
        SimTime(self.plan.until.0 / 2)
    }

    /// Returns the runners of all cases: first without faults, then one for each [loss](Deployment::losses).
    pub fn cases(&self, runner: &dyn Runner) -> Vec<Box<dyn Runner>> {
        let losses = self.losses.iter().map(Some);
        [None].into_iter().chain(losses).map(|loss| runner.replanned(self.plan(loss))).collect()
    }

    /// Returns the plan without faults, or with a loss.
    fn plan(&self, loss: Option<&Loss>) -> Plan {
        let mut plan = self.plan.clone();
        for server in loss.iter().flat_map(|loss| &loss.servers) {
            let lasting = self.outage.map(Law::Constant);
            let node = NodeSelector::Node(*server);
            let mut actions = vec![
                (Action::Node(NodeAction::Crash, node.clone()), lasting.clone()),
                (Action::Link(LinkAction::Cut, LinkSelector::Around(node.clone())), lasting),
            ];
            if self.outage.is_none() {
                actions.push((Action::Node(NodeAction::Wipe, node), None));
            }
            for (action, lasting) in actions {
                let label = Some(format!("{UNNAMED}loss of {} {}", plan.cluster.name(*server), plan.rules.len()));
                plan.rules.push(Rule { label, trigger: Trigger::At(self.moment()), after: None, lasting, action });
            }
        }
        plan
    }

    /// Runs a case with a seed and evaluates the run. Costs are computed only if the case is `calm`, that is, without a loss.
    pub fn run(&self, case: &dyn Runner, seed: u64, calm: bool) -> Result<(CheckedRun, Outcome), Failure> {
        let prices = self.prices.as_ref().filter(|_| calm);
        let (run, traffic) = match prices {
            Some(_) => case.measure_traffic(seed)?,
            None => (case.judge(seed)?, Traffic::default()),
        };
        let costs = prices.map(|prices| costs::of_run(prices, &self.places, &traffic, run.end));
        let outcome = damage::of_run(&run, &self.places, self.moment(), costs);
        Ok((run, outcome))
    }

    /// Summarizes the runs of all cases. `runs` has the outcomes of each case, in the order of [`Deployment::cases`].
    pub fn summary(&self, runs: &[Vec<Outcome>]) -> Summary {
        let calm = &runs[0];
        let costs: Vec<Costs> = calm.iter().filter_map(|run| run.costs).collect();
        Summary {
            costs: (!costs.is_empty()).then(|| Costs::mean(&costs)),
            waits: Waits::of(&self.places, calm),
            usual: Damage::of(calm),
            losses: self.losses.iter().cloned().zip(runs[1..].iter().map(|runs| Damage::of(runs))).collect(),
        }
    }
}

/// All figures of a deployment.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    /// The costs of a month; `None` without prices.
    pub costs: Option<Costs>,
    /// The usual waits at each place with users.
    pub waits: Vec<Waits>,
    /// The runs without faults.
    pub usual: Damage,
    /// The runs with each loss.
    pub losses: Vec<(Loss, Damage)>,
}

/// Replaces all faults by marks.
fn calm(plan: &Plan) -> Plan {
    let mut plan = plan.clone();
    for rule in &mut plan.rules {
        if rule.action.asker().is_none() && !matches!(rule.action, Action::Ask(_)) {
            rule.action = Action::Mark;
        }
    }
    plan
}
