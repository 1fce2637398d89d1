//! `--card`: a page for those who decide and do not read logs. [`pessimist_explore::card`] defines its figures.

mod html;
mod json;
mod page;
mod text;
mod words;

use super::letter;
use super::work::{finished, with_each_seed};
use crate::arguments::{Compare, Comparison};
use crate::error::CliError;
use pessimist_explore::card::{Deployment, Summary};
use pessimist_node::SimSpan;
use pessimist_scenario::{Prices, Runner, Scenario};

/// A choice on the card, with its results.
struct Choice {
    letter: String,
    /// Its name on the card.
    name: String,
    scenario: String,
    variant: Option<String>,
    summary: Summary,
}

/// The results of all choices.
struct Card {
    /// The subject that all choices share.
    heading: String,
    choices: Vec<Choice>,
    /// The number of runs of each case.
    runs: u64,
    prices: Option<Prices>,
    outage: Option<SimSpan>,
    /// The word for a site: without sites, each server counts as one.
    site: &'static str,
    /// The shortest time from a loss to the end of a run.
    rest: SimSpan,
}

/// Runs all choices and returns the card.
pub fn text(
    compare: &Compare,
    scenarios: &[(String, Scenario)],
    runners: &[Box<dyn Runner>],
) -> Result<String, CliError> {
    if compare.format == Comparison::Svg {
        return Err(CliError::usage("the card is a text or a page: use --format html"));
    }
    let deployment = |(called, scenario): &(String, Scenario)| {
        let variant = scenario.variant.as_ref().map(|name| format!(" ({name})")).unwrap_or_default();
        Deployment::new(scenario, compare.outage)
            .map_err(|why| CliError::usage(format!("{called}{variant} cannot be on a card: {why}")))
    };
    let deployments: Vec<Deployment> = scenarios.iter().map(deployment).collect::<Result<_, _>>()?;
    let prices = common_prices(scenarios)?;
    let cases: Vec<Vec<Box<dyn Runner>>> =
        deployments.iter().zip(runners).map(|(deployment, runner)| deployment.cases(runner.as_ref())).collect();
    let of_choice = |(place, cases): (usize, &Vec<Box<dyn Runner>>)| (0..cases.len()).map(move |case| (place, case));
    let all: Vec<(usize, usize)> = cases.iter().enumerate().flat_map(of_choice).collect();
    let run = |index: usize, seed: u64| {
        let (place, case) = all[index];
        let run = deployments[place].run(cases[place][case].as_ref(), seed, case == 0);
        Ok(finished(&scenarios[place], seed, run)?.1)
    };
    let mut outcomes = with_each_seed(compare, all.len(), &run)?.into_iter();
    let runs = compare.seeds.end - compare.seeds.start;
    let (heading, names) = names(scenarios);
    let mut choices = Vec::new();
    for (place, name) in names.into_iter().enumerate() {
        let of_cases: Vec<Vec<_>> = outcomes.by_ref().take(cases[place].len()).collect();
        let (called, scenario) = &scenarios[place];
        let summary = deployments[place].summary(&of_cases);
        let (scenario, variant) = (called.clone(), scenario.variant.clone());
        choices.push(Choice { letter: letter(place), name, scenario, variant, summary });
    }
    let site = if deployments.iter().any(Deployment::has_sites) { "site" } else { "server" };
    let rest = deployments.iter().map(Deployment::rest).min().unwrap_or_default();
    let card = Card { heading, choices, runs, prices, outage: compare.outage, site, rest };
    Ok(match compare.format {
        Comparison::Json => json::lines(&card),
        Comparison::Html => html::page(&page::page(&card)),
        _ => text::text(compare, &card, &page::page(&card)),
    })
}

/// Returns the prices, if all choices have them, in one currency.
fn common_prices(scenarios: &[(String, Scenario)]) -> Result<Option<Prices>, CliError> {
    let prices: Vec<Option<&Prices>> = scenarios.iter().map(|(_, scenario)| scenario.prices()).collect();
    let known: Vec<&Prices> = prices.iter().copied().flatten().collect();
    if let Some(other) = known.iter().find(|prices| prices.currency != known[0].currency) {
        let text =
            format!("the choices have prices in {} and {}: use one currency", known[0].currency, other.currency);
        return Err(CliError::usage(text));
    }
    match known.len() {
        0 => Ok(None),
        count if count < prices.len() => {
            Err(CliError::usage("some of these scenarios have no field  prices: add it, or leave them out"))
        }
        _ => Ok(Some(known[0].clone())),
    }
}

/// Returns the heading of the card and the names of the choices. If all titles have the same text before a colon, that is the heading.
/// Variants with the same title are told apart by their names.
fn names(scenarios: &[(String, Scenario)]) -> (String, Vec<String>) {
    let titles: Vec<&str> = scenarios.iter().map(|(_, scenario)| scenario.title.as_str()).collect();
    let subject = |title: &str| title.split_once(": ").map(|(subject, _)| subject.to_owned());
    let common =
        subject(titles[0]).filter(|common| titles.iter().all(|title| subject(title).as_ref() == Some(common)));
    let short = |title: &str| match &common {
        Some(common) => title[common.len() + 2..].to_owned(),
        None => title.to_owned(),
    };
    let name = |(_, scenario): &(String, Scenario)| {
        let is_unique = titles.iter().filter(|title| **title == scenario.title).count() == 1;
        match &scenario.variant {
            _ if is_unique => short(&scenario.title),
            Some(variant) => format!("{} ({variant})", short(&scenario.title)),
            None => short(&scenario.title),
        }
    };
    let names = scenarios.iter().map(name).collect();
    (common.unwrap_or_else(|| "The choices".to_owned()), names)
}
