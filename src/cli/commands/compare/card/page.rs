//! The content of the card, for text and HTML.

use super::words::{losses, survives, worst};
use super::{Card, Choice};
use pessimist_check::measures::{Latencies, share};
use pessimist_explore::card::{Costs, Waits};

/// The content of the card in reading order.
pub struct Page {
    pub heading: String,
    /// A row for each choice.
    pub choices: Table,
    /// The recommended choices.
    pub advice: Vec<String>,
    /// The heading of the losses.
    pub if_lost: &'static str,
    /// The consequences of each loss, for each choice.
    pub losses: Vec<(Name, Vec<String>)>,
    /// A column for each choice.
    pub details: Table,
    pub notes: Vec<String>,
}

/// A table whose first column is text and whose other columns are short.
pub struct Table {
    /// The headings of all columns but the first, each on two lines.
    pub head: Vec<[String; 2]>,
    pub rows: Vec<(Name, Vec<String>)>,
}

/// The name of a choice or of a figure.
pub struct Name {
    /// The letter of a choice; empty for figures.
    pub letter: String,
    pub text: String,
}

impl Name {
    fn of(choice: &Choice) -> Self {
        Name { letter: choice.letter.clone(), text: choice.name.clone() }
    }
}

pub fn page(card: &Card) -> Page {
    Page {
        heading: card.heading.clone(),
        choices: choices(card),
        advice: advice(card),
        if_lost: if card.outage.is_some() { "If this is down" } else { "If this vanishes" },
        losses: card.choices.iter().map(|choice| (Name::of(choice), losses(&choice.summary, card.site))).collect(),
        details: details(card),
        notes: notes(card),
    }
}

/// Formats an amount of money, or gigabytes: whole numbers from 10 on.
fn amount(value: f64) -> String {
    if value >= 9.995 { format!("{value:.0}") } else { format!("{value:.2}") }
}

/// Returns the median in whole milliseconds, rounded up.
fn median(latencies: &Latencies) -> Option<u64> {
    latencies.percentile(500).map(|span| span.0.div_ceil(1_000_000))
}

fn total(choice: &Choice) -> Option<f64> {
    choice.summary.costs.as_ref().map(Costs::total)
}

fn has_providers(card: &Card) -> bool {
    card.choices.iter().any(|choice| choice.summary.losses.iter().any(|(loss, _)| loss.is_provider))
}

fn choices(card: &Card) -> Table {
    let gone = if card.outage.is_some() { "is down" } else { "vanishes" };
    let mut head = vec![["usual".to_owned(), "wait".to_owned()], [format!("a {}", card.site), gone.to_owned()]];
    if let Some(prices) = &card.prices {
        head.insert(0, [format!("{} a", prices.currency), "month".to_owned()]);
    }
    if has_providers(card) {
        head.push(["a provider".to_owned(), gone.to_owned()]);
    }
    let row = |choice: &Choice| {
        let waits = choice.summary.waits.iter();
        let waits = waits.flat_map(|wait| median(&wait.writes).or(median(&wait.reads)));
        let wait = match (waits.clone().min(), waits.max()) {
            (Some(least), Some(most)) if least < most => format!("{least}-{most} ms"),
            (Some(only), _) => format!("{only} ms"),
            _ => "-".to_owned(),
        };
        let mut cells: Vec<String> = total(choice).map(amount).into_iter().collect();
        cells.extend([wait, worst(&choice.summary, false)]);
        cells.extend(has_providers(card).then(|| worst(&choice.summary, true)));
        (Name::of(choice), cells)
    };
    Table { head, rows: card.choices.iter().map(row).collect() }
}

/// Names the cheapest choices; without prices, all that are good enough.
fn advice(card: &Card) -> Vec<String> {
    let cheapest = |what: &str, is_meant: &dyn Fn(&Choice) -> bool| {
        let meant: Vec<&Choice> = card.choices.iter().filter(|choice| is_meant(choice)).collect();
        let by_price = |one: &&&Choice, other: &&&Choice| {
            total(one).unwrap_or_default().total_cmp(&total(other).unwrap_or_default())
        };
        match (meant.iter().min_by(by_price), &card.prices) {
            (None, _) => format!("None is {what}."),
            (Some(best), Some(prices)) => {
                let price = amount(total(best).unwrap_or_default());
                format!("The cheapest that is {what}: {}, {price} {}.", best.letter, prices.currency)
            }
            (Some(_), None) => {
                let letters: Vec<&str> = meant.iter().map(|choice| choice.letter.as_str()).collect();
                format!("{}: {}.", capitalized(what), letters.join(", "))
            }
        }
    };
    let gone = if card.outage.is_some() { "is down" } else { "vanishes" };
    let is_safe = |choice: &Choice| survives(&choice.summary, false);
    let mut advice = vec![cheapest(&format!("safe if any one {} {gone}", card.site), &is_safe)];
    if has_providers(card) {
        let is_safe = |choice: &Choice| survives(&choice.summary, false) && survives(&choice.summary, true);
        advice.push(cheapest(&format!("also safe if any one provider {gone}"), &is_safe));
    }
    advice
}

fn capitalized(text: &str) -> String {
    text[..1].to_uppercase() + &text[1..]
}

/// Maximum number of places whose waits are shown: our choice, so that the card stays short. JSON has all.
const PLACES: usize = 12;

/// The word for a kind of operations, and their waits.
type Kind = (&'static str, fn(&Waits) -> &Latencies);

fn details(card: &Card) -> Table {
    let mut rows: Vec<(Name, Vec<String>)> = Vec::new();
    let mut row = |text: String, cell: &dyn Fn(&Choice) -> Option<String>| {
        let cells: Vec<Option<String>> = card.choices.iter().map(cell).collect();
        if cells.iter().any(Option::is_some) {
            let name = Name { letter: String::new(), text };
            rows.push((name, cells.into_iter().map(|cell| cell.unwrap_or_else(|| "-".to_owned())).collect()));
        }
    };
    if let Some(prices) = &card.prices {
        let of =
            |value: fn(&Costs) -> f64| move |choice: &Choice| choice.summary.costs.as_ref().map(value).map(amount);
        row(format!("{} a month for servers", prices.currency), &of(|costs| costs.servers));
        row(format!("{} a month for traffic", prices.currency), &of(|costs| costs.traffic));
        row("GB a month sent out of sites".to_owned(), &of(|costs| costs.gigabytes));
    }
    let mut places: Vec<&str> = Vec::new();
    for place in card.choices.iter().flat_map(|choice| &choice.summary.waits).map(|wait| wait.place.as_str()) {
        if !places.contains(&place) {
            places.push(place);
        }
    }
    let left_out = places.len().saturating_sub(PLACES);
    places.truncate(PLACES);
    let kinds: [Kind; 2] = [("save", |wait| &wait.writes), ("read", |wait| &wait.reads)];
    for place in places {
        for (kind, latencies) in kinds {
            row(format!("ms to {kind}, {place}"), &|choice| {
                let wait = choice.summary.waits.iter().find(|wait| wait.place == place)?;
                median(latencies(wait)).map(|wait| wait.to_string())
            });
        }
    }
    if left_out > 0 {
        row(format!("and {left_out} more places"), &|_| Some(String::new()));
    }
    let head = card.choices.iter().map(|choice| [String::new(), choice.letter.clone()]).collect();
    Table { head, rows }
}

fn notes(card: &Card) -> Vec<String> {
    let runs = card.runs;
    let unseen = share(0, runs).and_then(|share| share.bounds).map_or(100.0, |bounds| bounds.high).ceil();
    let mut notes = vec![
        match card.outage {
            None => {
                "Vanishes: in the middle of a run, all servers there and their data are gone for good.".to_owned()
            }
            Some(outage) => format!(
                "Down: in the middle of a run, all servers there stop. After {outage} they return with their data."
            ),
        },
        format!(
            "Safe: in all {runs} runs no confirmed change was lost, and people got answers again. What no run showed can still happen, in up \
             to {unseen} % of such cases."
        ),
        format!(
            "The end: each run ends {} after the loss. A service that needs longer to return looks as if it had stopped.",
            card.rest
        ),
        "Wait: half of the answers came sooner.".to_owned(),
    ];
    if let Some(prices) = &card.prices {
        notes.push(format!("Prices of {}: {}", prices.date, prices.source));
        notes.push(
            "A month has 730 hours with the load of this scenario. Not included: storage, backups, headers of network protocols, and work."
                .to_owned(),
        );
    }
    notes
}
