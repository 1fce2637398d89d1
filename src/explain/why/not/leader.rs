//! Explains why there is no leader, or why a node is not leader.
//!
//! Only the facts of a run show how its protocol chooses leaders. If its nodes declare candidacies or votes, the answer counts votes.
//! Otherwise it tells how the last leader was named, and says that the run does not show the rule.

use super::{Absence, Asker};
use crate::run_index::{Leadership, Role};
use crate::why::Explainer;
use crate::why::attempts::origin;
use crate::words::{alternatives, listed, names};
use pessimist_node::{EventId, NodeId, SharedSort};
use pessimist_trace::{EventKind, count_of, spaced};

const NO_VOTES: &str = "The nodes that can lead declare no candidacy and no vote, so the run does not show how a leader is \
    chosen, or whether one ever is.";

impl Asker<'_> {
    pub(super) fn leader(&self) -> Absence {
        let groups = self.leading_groups();
        let leaders = groups.iter().filter_map(|member| self.newest_leader(*member));
        if let Some(leader) = leaders.max_by_key(|it| (self.silent_since(it.node).is_none(), it.term, it.from)) {
            let mut absence = self.has_leader(leader);
            for &member in groups.iter().filter(|member| self.newest_leader(**member).is_none()) {
                absence.say("but", None, format!("no node of the group {} leads", self.group_name(member)));
            }
            return absence;
        }
        if groups.is_empty() {
            return without_leaders();
        }
        let mut absence = Absence::default();
        let mut takes = Vec::new();
        for &member in &groups {
            let last = self.last_leadership(member);
            last.iter().for_each(|last| self.say_leadership(last, &mut absence));
            let needs = match self.elects(member) {
                true => self.election(member, last, &mut absence),
                false => self.appointment(last, &mut absence),
            };
            takes.push(match groups.len() {
                1 => needs,
                _ => format!("In the group {}: {needs}", self.group_name(member)),
            });
        }
        absence.takes = takes.join(" ");
        absence
    }

    pub(super) fn leader_node(&self, node: NodeId) -> Absence {
        let own = self.leaderships_so_far().rfind(|it| it.node == node);
        if let Some(own) = own.filter(|own| self.lasts(own)) {
            return self.has_leader(own);
        }
        let groups = self.leading_groups();
        if groups.is_empty() {
            return without_leaders();
        }
        let (name, mut absence) = (self.name(node), Absence::default());
        if groups.iter().all(|member| self.run.group(*member) != self.run.group(node)) {
            let leading: Vec<&str> = groups.iter().map(|member| self.group_name(*member)).collect();
            let text = format!("is in the group {}, of which no node leads or tries to", self.group_name(node));
            absence.say(name, None, text);
            absence.takes = format!(
                "The run shows no way for {name} to lead. Only nodes of the group {} lead, or try to.",
                alternatives(&leading)
            );
            return absence;
        }
        own.iter().for_each(|own| self.say_leadership(own, &mut absence));
        self.say_silence(node, &mut absence);
        let leader = self.newest_leader(node);
        leader.iter().for_each(|leader| self.say_rival(leader, node, &mut absence));
        if self.elects(node) {
            absence.takes = self.candidacy(node, own, leader, &mut absence);
            return absence;
        }
        if own.is_none() {
            absence.say(name, None, "has never been leader");
        }
        let last = self.last_leadership(node);
        if let Some(last) = last.filter(|last| leader.is_none() && last.node != node) {
            self.say_leadership(last, &mut absence);
        }
        self.say_appointment(leader.or(last), &mut absence);
        let instead = leader.map(|leader| format!(" in place of {}", self.name(leader.node))).unwrap_or_default();
        absence.takes = format!("that {name} {}is made leader{instead}. {NO_VOTES}", self.return_words(node));
        absence
    }

    /// Returns one member of each group in which a node leads, or tries to, at some time of the run.
    pub(super) fn leading_groups(&self) -> Vec<NodeId> {
        let has_led =
            |node: NodeId| self.run.leaderships.iter().any(|it| self.run.group(it.node) == self.run.group(node));
        let members = self.trace.cluster().groups().iter().filter_map(|group| group.members.first().copied());
        members.filter(|member| self.elects(*member) || has_led(*member)).collect()
    }

    fn leaderships_so_far(&self) -> impl DoubleEndedIterator<Item = &Leadership> {
        self.run.leaderships.iter().filter(|leadership| leadership.from <= self.at)
    }

    fn lasts(&self, leadership: &Leadership) -> bool {
        leadership.until.is_none_or(|until| until > self.at)
    }

    /// Returns the leadership with the highest term so far in a node's group, even if it has ended.
    fn last_leadership(&self, member: NodeId) -> Option<&Leadership> {
        let own = self.leaderships_so_far().filter(|it| self.run.group(it.node) == self.run.group(member));
        own.max_by_key(|it| it.term)
    }

    /// Returns the current leadership with the highest term in a node's group.
    pub(super) fn newest_leader(&self, member: NodeId) -> Option<&Leadership> {
        let own = self.leaderships_so_far().filter(|it| self.run.group(it.node) == self.run.group(member));
        own.filter(|it| self.lasts(it)).max_by_key(|it| it.term)
    }

    /// Answers that a node leads. Adds a row if it is paused, cannot reach a majority, or has been replaced.
    fn has_leader(&self, leader: &Leadership) -> Absence {
        let mut absence = Absence::has(leader.from);
        if let Some(silence) = self.silence_words(leader.node) {
            absence.say("but", None, silence);
        }
        let members = self.members(leader.node);
        let (reached, needed) = (self.reachable(leader.node, members), self.majority(leader.node));
        if self.elects(leader.node) && self.silent_since(leader.node).is_none() && reached < needed {
            let (name, all) = (self.name(leader.node), members.len());
            let text =
                format!("{name} can reach only {reached} of {all} members, itself included; a majority is {needed}");
            absence.say("but", None, text);
        }
        if let Some(later) = self.last_leadership(leader.node).filter(|later| later.term > leader.term) {
            let text = format!("{} became leader of the later {}", self.name(later.node), self.term_name(later.term));
            absence.say("but", Some(later.from), text);
        }
        absence
    }

    /// Adds a leadership that has ended.
    fn say_leadership(&self, leadership: &Leadership, absence: &mut Absence) {
        let end = leadership.until.map(|end| format!(" until {end}: {}", self.event_clause(end))).unwrap_or_default();
        absence.say(
            self.name(leadership.node),
            Some(leadership.from),
            format!("led {}{end}", self.term_name(leadership.term)),
        );
    }

    /// Adds the node that leads instead of another one, and when the other one last heard from it.
    fn say_rival(&self, leader: &Leadership, node: NodeId, absence: &mut Absence) {
        let trace = self.trace;
        absence.say(self.name(leader.node), Some(leader.from), format!("leads {}", self.term_name(leader.term)));
        self.say_silence(leader.node, absence);
        if self.is_down(node) {
            return;
        }
        let is_heard =
            |id: &EventId| trace.record(*id).kind() == EventKind::Deliver && trace.peer(*id) == Some(leader.node);
        if let Some(heard) = self.back_from_now(node).find(is_heard) {
            let mut text = format!("heard from {} last at {}", self.name(leader.node), trace.clock(heard));
            if let Some(fault) = Explainer::new(&self.run).silencing(leader.node, node, heard, self.at) {
                text += &format!("; then {}", self.fault_named(fault));
            }
            absence.say(self.name(node), Some(heard), text);
        }
    }

    /// Returns `comes back and ` or `goes on and ` for a node that is down or paused.
    fn return_words(&self, node: NodeId) -> &'static str {
        match self.silent_since(node) {
            Some(_) if self.is_down(node) => "comes back and ",
            Some(_) => "goes on and ",
            None => "",
        }
    }

    /// Explains a group without a leader and without votes. Returns what it takes.
    fn appointment(&self, last: Option<&Leadership>, absence: &mut Absence) -> String {
        if last.is_none() {
            absence.say("leaders", None, "none so far");
        }
        self.say_appointment(last, absence);
        format!("that a node is made leader. {NO_VOTES}")
    }

    /// Adds how the last leader came to lead, and the faults that may keep this from happening again.
    fn say_appointment(&self, last: Option<&Leadership>, absence: &mut Absence) {
        let trace = self.trace;
        if let Some(last) = last {
            let cause = origin(trace, last.from);
            let how = match (trace.record(cause).kind(), trace.peer(cause)) {
                (EventKind::Boot, _) => Some("it booted".to_owned()),
                (EventKind::Deliver, Some(from)) => {
                    Some(format!("it received {} from {}", trace.name(cause), self.name(from)))
                }
                (EventKind::TimerFired, _) => Some(format!("its {} timer ended", spaced(trace.name(cause)))),
                _ => None,
            };
            if let Some(how) = how {
                absence.say(self.name(last.node), Some(cause), format!("became leader when {how}"));
            }
        }
        self.say_faults_in_effect(absence);
    }

    /// Explains a group that votes and has no leader. `last` is its last leadership. Returns what it takes.
    fn election(&self, member: NodeId, last: Option<&Leadership>, absence: &mut Absence) -> String {
        let led = last.map(|last| last.term);
        let group = &self.trace.cluster().group_of(member).members;
        let running = || group.iter().copied().filter(|node| self.silent_since(*node).is_none());
        // If the best connected node cannot reach a majority, no node can.
        let best = running().max_by_key(|node| self.reachable(*node, self.members(*node))).unwrap_or(member);
        let shortage = self.shortage(best, self.members(best), self.majority(best));
        let stood =
            group.iter().filter_map(|node| self.last_candidacy(*node).map(|(term, since)| (term, since, *node)));
        // Candidacies in terms that had a leader are over.
        let mut stood: Vec<_> = stood.filter(|(term, ..)| Some(*term) > led).collect();
        stood.shared_sort();
        let term = stood.last().map(|(term, ..)| *term);
        stood.retain(|it| Some(it.0) == term);
        let winners: Vec<_> =
            stood.iter().filter(|&&(term, since, node)| self.votes(node, term, since, absence)).collect();
        if let Some((.., winner)) = winners.into_iter().find(|it| self.silent_since(it.2).is_none()) {
            return self.takes_declaration(*winner);
        }
        let rivals: Vec<NodeId> = stood.iter().map(|it| it.2).filter(|node| self.is_candidate(*node)).collect();
        if let Some((term, first)) = term.zip(rivals.first()) {
            let votes = count_of(self.majority(*first), "vote");
            let hopeful = rivals.iter().filter(|rival| self.can_still_win(**rival, term));
            let who = alternatives(&hopeful.map(|rival| self.name(*rival)).collect::<Vec<_>>());
            return match who.is_empty() {
                true => format!(
                    "a later term in which a candidate gets {votes}: the votes of term {term} are split.{shortage}"
                ),
                false => {
                    format!("{votes} for {who} in term {term}, or a later term in which one gets as many.{shortage}")
                }
            };
        }
        let mut asking: Vec<_> = running().filter_map(|node| self.asked_for_pre_votes(node)).collect();
        asking.shared_sort_by_key(|asked| asked.node == best);
        if let Some(takes) = asking.iter().map(|asked| self.pre_votes(asked, absence)).collect::<Vec<_>>().pop() {
            return takes + &shortage;
        }
        if stood.is_empty() {
            self.say_old_candidacies(group, last, absence);
        }
        format!("a candidate, and a majority of votes.{shortage}")
    }

    /// Adds the candidacies since the last leader was elected, if no node's latest one is for a later term than that leader's.
    fn say_old_candidacies(&self, group: &[NodeId], last: Option<&Leadership>, absence: &mut Absence) {
        let Some(last) = last else {
            return absence.say("candidates", None, "none yet: no node has declared that it is a candidate");
        };

        let candidacies = group.iter().filter_map(|node| self.last_candidacy(*node).map(|it| (*node, it)));
        let since: Vec<_> = candidacies.filter(|(_, (_, event))| *event > last.from).collect();
        let led = self.term_name(last.term);
        match since.iter().max_by_key(|(_, (_, event))| *event) {
            None => absence.say("candidates", None, format!("none since {} won {led}", self.name(last.node))),
            Some(&(node, (term, event))) => {
                let (name, term) = (self.name(node), self.term_name(term));
                let text = format!("the last is {name}, but only for {term}, and {led} has had a leader already");
                absence.say("candidates", Some(event), text);
            }
        }
    }

    pub(super) fn is_candidate(&self, node: NodeId) -> bool {
        matches!(self.run.history.status(node, self.at).role, Some((Role::Candidate, ..)))
    }

    /// Explains why one node of a group that votes has not won. `own` is its last leadership. Returns what it takes.
    fn candidacy(
        &self,
        node: NodeId,
        own: Option<&Leadership>,
        leader: Option<&Leadership>,
        absence: &mut Absence,
    ) -> String {
        let name = self.name(node);
        let members = self.members(leader.map_or(node, |leader| leader.node));
        if !members.contains(&node) {
            absence.say(
                name,
                None,
                format!("is not among the members: {}", names(self.trace, members.iter().copied())),
            );
            return format!(
                "that {name} {}becomes a member, and then gets a majority of votes.",
                self.return_words(node)
            );
        }
        let others: Vec<NodeId> = self.members(node).iter().copied().filter(|other| *other != node).collect();
        let needed = self.majority(node);
        let first = self.shortage(node, &others, needed - 1) + &self.log_lag(node, &others, needed - 1);
        if let Some(asked) = self.asked_for_pre_votes(node).filter(|_| self.silent_since(node).is_none()) {
            return self.pre_votes(&asked, absence) + &first;
        }
        match self.last_candidacy(node) {
            // It won that election, and its leadership has a row.
            Some((term, _)) if own.is_some_and(|own| own.term >= term) => {}
            Some((term, since)) => {
                if self.votes(node, term, since, absence) && leader.is_none() && self.silent_since(node).is_none() {
                    return self.takes_declaration(node);
                }
            }
            None => absence.say(name, None, "has never been a candidate"),
        }
        if let Some(leader) = leader {
            self.say_older_log(node, &others, leader, absence);
        }
        let votes = count_of(needed, "vote");
        let takes = match leader {
            _ if self.silent_since(node).is_some() => {
                format!("that {name} {}gets {votes} as a candidate.", self.return_words(node))
            }
            _ if self.is_candidate(node) => {
                let is_open = self.last_candidacy(node).is_some_and(|(term, _)| self.can_still_win(node, term));
                let when = if is_open { "one term" } else { "a later term" };
                format!("{votes} for {name} in {when}.")
            }
            Some(leader) => {
                let other = self.name(leader.node);
                format!("a silence of {other} that outlasts {name}'s timeout, then {votes} in a new term.")
            }
            None => format!("that {name} becomes a candidate, and gets {votes} in one term."),
        };
        takes + &first
    }

    /// Adds that a node could not have won the leader's election, if too many voters had a newer log then.
    fn say_older_log(&self, node: NodeId, voters: &[NodeId], leader: &Leadership, absence: &mut Absence) {
        let is_newer = |voter: &NodeId| self.newer_log(*voter, leader.from, node, leader.from).is_some();
        let newer: Vec<NodeId> = voters.iter().copied().filter(is_newer).collect();
        if !newer.is_empty() && voters.len() - newer.len() + 1 < self.majority(node) {
            let newer = pessimist_trace::nodes_text(self.trace.cluster(), &newer);
            absence.say(
                self.name(node),
                None,
                format!("could not win term {}: its log was older than that of {newer}", leader.term),
            );
        }
    }

    /// Returns a sentence, with a space before it, if fewer than `needed` voters have a log that lets them vote for a node.
    fn log_lag(&self, node: NodeId, voters: &[NodeId], needed: usize) -> String {
        let own = self.standing(node).last();
        let newer = voters.iter().filter(|voter| self.standing(**voter).last() > own);
        let newer: Vec<&str> = newer.map(|voter| self.name(*voter)).collect();
        if newer.is_empty() || voters.len() - newer.len() >= needed {
            return String::new();
        }
        let verb = if newer.len() == 1 { "has a newer log" } else { "have newer logs" };
        format!(" {} {verb}, so {} has to catch up to get enough votes.", listed(&newer), self.name(node))
    }
}

fn without_leaders() -> Absence {
    let mut absence = Absence::default();
    absence.say("leaders", None, "none: no node of this run ever declares that it leads, or that it tries to");
    absence.takes =
        "The run does not show it. The protocol may have no leaders, or the run may end before it has one."
            .to_owned();
    absence
}
