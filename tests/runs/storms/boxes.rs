//! Compares the models with the boxes of rules. Each guarantee has a claim, each limit is assumed, and verdicts know the same properties.

use super::REGISTRY;
use super::model::{self, Clause, Limit, Model};
use pessimist::check::Property;
use pessimist::scenario::{Scenario, library};
use pessimist_check::properties_of;
use pessimist_course::{Rules, with_foundations};
use std::fs;
use std::path::Path;

/// The words that may stand between two clauses without being quoted.
const CONJUNCTIONS: [&str; 3] = ["and", "but", "so"];

/// Returns the boxes in the essays of a folder.
fn boxes_in(folder: &Path) -> Vec<Rules> {
    let mut boxes = Vec::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        match path.is_dir() {
            true => boxes.extend(boxes_in(&path)),
            false => boxes.extend(Rules::from_source(&fs::read_to_string(path).unwrap())),
        }
    }
    boxes
}

pub fn all_boxes() -> Vec<Rules> {
    boxes_in(Path::new("src/protocols"))
}

fn assert_none(mut flaws: Vec<String>) {
    flaws.sort();
    flaws.dedup();
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

/// Returns the parts of a text that none of the quotations covers.
fn unquoted(text: &str, quotations: &[&str]) -> Vec<String> {
    let mut is_quoted = vec![false; text.len()];
    for (start, quotation) in quotations.iter().flat_map(|quotation| text.match_indices(quotation)) {
        is_quoted[start..start + quotation.len()].fill(true);
    }

    let rest: String =
        text.char_indices().map(|(index, letter)| if is_quoted[index] { '\n' } else { letter }).collect();
    let has_content = |part: &&str| {
        let mut words = part.split(|letter: char| !letter.is_alphanumeric());
        words.any(|word| !word.is_empty() && !CONJUNCTIONS.contains(&word.to_lowercase().as_str()))
    };
    rest.lines().filter(has_content).map(|part| part.trim().to_owned()).collect()
}

/// Returns what the models lack for a box, and what they quote wrongly.
fn flaws_of_clauses(rules: &Rules, models: &[Model]) -> Vec<String> {
    let clauses = models.iter().filter_map(|model| model.guarantees.get(&rules.algorithm)).flatten();
    let clauses: Vec<(&String, &Clause)> = clauses.collect();
    if clauses.is_empty() {
        return vec!["no model has this box".to_owned()];
    }

    let guarantees = rules.guarantees();
    let mut flaws = Vec::new();
    for (words, clause) in &clauses {
        if !guarantees.contains(*words) {
            flaws.push(format!("its Guarantees do not say {words:?}"));
        }
        match clause {
            Clause::Claims(claims) if claims.is_empty() => flaws.push(format!("{words:?} has no claim")),
            Clause::Unjudged(reason) if reason.is_empty() => flaws.push(format!("{words:?} has no reason")),
            _ => {}
        }
    }

    let quotations: Vec<&str> = clauses.iter().map(|(words, _)| words.as_str()).collect();
    flaws.extend(unquoted(&guarantees, &quotations).iter().map(|part| format!("no model quotes {part:?}")));
    flaws
}

#[test]
fn each_clause_of_each_box_is_quoted_by_a_model() {
    let (boxes, models) = (all_boxes(), model::all());
    assert!(!boxes.is_empty());

    let mut flaws = Vec::new();
    for rules in boxes.iter().filter(|rules| rules.protocols.iter().any(|protocol| model::is_chosen(protocol))) {
        flaws.extend(flaws_of_clauses(rules, &models).iter().map(|flaw| format!("{}: {flaw}", rules.algorithm)));
    }
    assert_none(flaws);
}

#[test]
fn a_clause_without_a_claim_is_found() {
    let essay =
        "//! # The rules of x\n//! <!-- protocols: X -->\n//! *Guarantees:* it is *safe*, and it\n//! ends.\n";
    let flaws = |quotations: &[&str]| {
        let clauses = quotations.iter().map(|words| (words.to_string(), Clause::Warning)).collect();
        let model = Model { guarantees: [("x".to_owned(), clauses)].into(), ..Model::default() };
        flaws_of_clauses(&Rules::from_source(essay)[0], &[model]).join("; ")
    };

    assert_eq!(flaws(&["it is safe", "it ends"]), "");
    assert_eq!(flaws(&[]), "no model has this box");
    assert_eq!(flaws(&["it is safe"]), r#"no model quotes ", and it ends.""#);
    assert_eq!(flaws(&["it is safe", "it ends", "it is fast"]), r#"its Guarantees do not say "it is fast""#);
}

/// Returns the *Assumes* of the boxes that a model's protocol follows with its settings, and of the boxes that these build on.
fn assumptions(model: &Model, boxes: &[Rules]) -> String {
    let followed: Vec<&str> = model.contracts.iter().map(|contract| contract.rules).collect();
    with_foundations(boxes, &followed).iter().map(|rules| rules.assumes() + "\n").collect()
}

#[test]
fn each_limit_and_each_excluded_fault_quotes_an_assumption() {
    let boxes = all_boxes();
    let mut flaws = Vec::new();

    for model in model::chosen() {
        let assumptions = assumptions(&model, &boxes);
        let excluded = model.exclusions.iter().map(|exclusion| exclusion.essay);

        // A setting without claims has left the box on purpose, so its storm may keep the limits of the first model.
        let limits = model.assumes.keys().map(String::as_str).filter(|_| !model.expectations().is_empty());
        for words in excluded.chain(limits).filter(|words| !assumptions.contains(words)) {
            flaws.push(format!("{}: no Assumes of its boxes says {words:?}", model.name()));
        }

        for limit in model.limits() {
            if matches!(limit, Limit::Setting(name) if !model.settings.contains_key(name)) {
                flaws.push(format!("{}: the model lacks {limit:?}", model.name()));
            }
        }
    }
    assert_none(flaws);
}

/// Returns the single properties that a model's claims about a box expect to hold.
fn claimed_properties(model: &Model, algorithm: &str) -> Vec<Property> {
    let clauses = model.guarantees.get(algorithm).into_iter().flat_map(|clauses| clauses.values());
    let claims: Vec<&String> = clauses.flat_map(Clause::claims).collect();

    let claimed = Property::ALL.iter().filter(|property| claims.contains(&&format!("Holds({property})")));
    claimed.flat_map(|property| property.parts().to_vec()).collect()
}

#[test]
fn protocols_declare_the_boxes_and_the_properties_that_their_models_test() {
    let (boxes, models) = (all_boxes(), model::chosen());
    let mut flaws = Vec::new();

    for model in &models {
        let mut report = |flaw: String| flaws.push(format!("{}: {flaw}", model.name()));
        if model.contracts.is_empty() {
            report("it follows no box".to_owned());
        }
        for name in model.guarantees.keys().filter(|name| !model.contracts.iter().any(|it| it.rules == *name)) {
            report(format!("the model tests {name:?}, but the protocol does not follow it"));
        }

        for contract in &model.contracts {
            let name = contract.rules;
            if !boxes.iter().any(|rules| rules.algorithm == name && rules.are_of(&model.protocol)) {
                report(format!("no essay has the box {name:?} for this protocol"));
            }
            for unknown in
                contract.properties.iter().filter(|it| !Property::ALL.iter().any(|known| known.name() == **it))
            {
                report(format!("there is no property {unknown}"));
            }

            let declared: Vec<Property> = properties_of(contract).collect();
            for property in claimed_properties(model, name).iter().filter(|it| !declared.contains(it)) {
                report(format!("the model claims {property} for {name:?}, but the contract lacks it"));
            }

            let relatives = models.iter().filter(|other| other.protocol == model.protocol);
            let tested: Vec<Property> = relatives.flat_map(|other| claimed_properties(other, name)).collect();
            for property in declared.iter().filter(|it| !tested.contains(it)) {
                report(format!("the contract has {property} for {name:?}, but no model claims it"));
            }
        }
    }
    assert_none(flaws);
}

#[test]
#[ignore = "slow"]
fn the_protocol_of_each_lesson_follows_a_box_even_with_a_planted_bug() {
    let mut flaws = Vec::new();
    for name in library::names() {
        let text = library::find(name).unwrap();
        let lesson = Scenario::parse(name, text, None).unwrap();
        let variants = lesson.variants.iter().map(|variant| Scenario::parse(name, text, Some(variant)).unwrap());

        for scenario in variants.chain([lesson.clone()]) {
            let protocol = &scenario.protocol.name;
            let original = REGISTRY.correct_protocol(protocol).unwrap_or(protocol);
            if model::is_chosen(original) && REGISTRY.prepare(&scenario).unwrap().protocol().contracts.is_empty() {
                flaws.push(format!("{name}: {protocol} follows no box"));
            }
        }
    }
    assert_none(flaws);
}
