//! Tests with random keys: the model must stay consistent, and every frame can be drawn.

use super::*;
use crate::questions::Standing;
use pessimist_testing::longest_cases;
use rayon::prelude::*;

/// A small random number generator. Its quality does not matter for choosing keys.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: u32) -> u32 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        ((self.0 >> 33) % u64::from(sides)) as u32
    }
}

fn act(dice: &mut Dice, model: &mut Model) {
    match dice.roll(20) {
        0 => update(model, Action::Resize(dice.roll(200) as u16 + 1, dice.roll(60) as u16 + 1)),
        1 => update(model, Action::Tick),
        2..=10 => press(model, SPECIAL_KEYS[dice.roll(SPECIAL_KEYS.len() as u32) as usize]),
        _ => press(model, KeyCode::Char(char::from(b' ' + dice.roll(95) as u8))),
    }
}

fn check(model: &Model) {
    let limit = model.limit();
    assert!(model.cursor.0 < limit, "{} is at or after the limit {limit}", model.cursor);
    assert!(model.rows().shows(model.cursor), "{} has no row", model.cursor);
    if let Some(scene) = &model.scene {
        assert!(scene.rows[scene.at].holds(model.cursor));
        assert!(scene.rows.len() <= usize::from(scene.layout.space.height).max(1));
        assert!(scene.rows.iter().all(|row| row.last.0 < limit));
        assert!(scene.rows.windows(2).all(|pair| pair[0].last < pair[1].first));
        assert!(scene.columns.lifeline(model.node_here().index()).is_some(), "the event's node has no lane");
        assert_eq!(scene.layout.footer.bottom(), model.size.1);
    }
    if let Mode::Question(panel) = &model.mode {
        assert_eq!(model.quiz.item(panel.number).standing, Standing::Waiting);
        assert!(!model.playing);
    }
}

/// Maximum number of actions for which every frame is drawn. With more actions, only some frames are drawn, but the model is always
/// checked.
const DRAWN_EACH: u32 = 10_000;

fn storm(show: Show, seed: u64, actions: u32) {
    let mut model = Model::new(show);
    let mut dice = Dice(seed);
    for action in 0..actions {
        act(&mut dice, &mut model);
        model.done = false;
        check(&model);
        if actions <= DRAWN_EACH || action % 16 == 0 {
            frame(&model);
        }
    }
}

fn many() -> u32 {
    pessimist_testing::cases(if longest_cases() { 20_000 } else { 3000 })
}

#[test]
fn random_keys_on_a_lesson() {
    let mut show = runs::with_question();
    for (text, before) in [("One?", 10), ("Two?", 10), ("Three?", 200), ("Four?", 1900)] {
        show.questions.push(runs::question(text, pessimist_node::EventId(before)));
    }
    storm(show, 1, many());
}

#[test]
fn random_keys_on_the_picture() {
    let mut model = runs::lesson("raft/split-vote", None);
    let mut dice = Dice(6);
    for _ in 0..many() / 3 {
        act(&mut dice, &mut model);
        // Time passes while the picture is played.
        (0..dice.roll(4)).for_each(|_| update(&mut model, Action::Tick));
        model.done = false;
        check(&model);
        frame(&model);
    }
}

#[test]
fn random_keys_on_a_run_with_faults() {
    storm(runs::troubles(), 2, many());
}

#[test]
fn random_keys_on_a_tiny_run_and_in_a_crowd() {
    storm(runs::tiny(), 3, many() / 2);
    storm(runs::crowd(), 4, many() / 5);
}

/// Takes a few minutes without optimisation: `cargo test --release -p pessimist-tui -- --ignored --nocapture`.
#[test]
#[ignore = "a measurement"]
#[expect(clippy::disallowed_types, reason = "measures the time that a user waits")]
fn keys_on_a_run_of_a_million_events() {
    let text = include_str!("../../../tests/data/leader-crash.ron").replace("until: \"3s\"", "until: \"1600s\"");
    let mut model = sized(Model::new(runs::show("raft/long", &text)), (120, 40));
    let mut spans = Vec::new();
    for jump in [":e0", ":e900000", "t700", ":e500000", ":e123456", "t1599"] {
        keys(&mut model, jump);
        press(&mut model, KeyCode::Enter);
        for key in "llllhhhhlljjkk".chars().cycle().take(100) {
            let start = std::time::Instant::now();
            keys(&mut model, &key.to_string());
            let between = start.elapsed();
            frame(&model);
            spans.push((start.elapsed(), between, model.cursor));
        }
    }
    spans.sort();
    println!("{} events; a key takes {:?} (median), {:?} (99 of 100)", model.events(), spans[300], spans[594]);
}

/// Tries built-in scenarios that run quickly, including changes by hand. To try every scenario with 100,000 keys each, which takes hours:
/// `RANDOM_KEYS=100000 PESSIMIST_ALL_CASES=1 cargo test --release -p pessimist-tui random_keys_on_every_scenario`.
#[test]
fn random_keys_on_every_scenario() {
    let usual = if longest_cases() { 1000 } else { pessimist_testing::cases(60) };
    let keys = std::env::var("RANDOM_KEYS").map_or(usual, |keys| keys.parse().unwrap());
    let stride = if pessimist_testing::all_cases() { 1 } else { 6 };
    let names: Vec<&str> = pessimist_scenario::library::names().step_by(stride).collect();
    names.par_iter().enumerate().for_each(|(index, name)| {
        let text = pessimist_scenario::library::find(name).unwrap();
        let scenario = pessimist_scenario::Scenario::parse(name, text, None).unwrap();
        let is_long = scenario.plan.until.0 > 20_000_000_000;
        if (longest_cases() || !is_long) && scenario.plan.schedule.is_none() {
            storm(runs::with_hands(name, text), index as u64, keys);
            if longest_cases() {
                println!("{name}: {keys} keys");
            }
        }
    });
}
