//! Measures how quickly the debugger responds to keys on a run of a million events, and whether its memory grows.
//!
//! `cargo bench --bench debugger` plays a session of keys on a screen of 120 by 40: movements, jumps, every panel, and searches
//! through the whole run, then keys in the picture, and 10,000 steps forwards and back. The time of a key is measured from the press to the drawn frame.
//! A long search draws many frames, each of which counts. The baseline is a simulation of the same run without a trace.
//!
//! `cargo bench --profile dev --bench debugger` measures the build of the README instead. It opens lessons in the real program, and presses
//! the keys of a first hour. The time of a key is measured until the screen changes; long work then shows its progress. The baseline is
//! `pessimist run` of the same lesson.

#![expect(clippy::disallowed_types, reason = "a benchmark measures by the wall clock")]

#[path = "workloads/mod.rs"]
mod workloads;

#[path = "terminal/mod.rs"]
mod terminal;

use pessimist::kernel::World;
use pessimist::protocols::raft::Raft;
use pessimist_scenario::Run;
use pessimist_trace::Lines;
use pessimist_tui::{Show, rehearse};
use ratatui::buffer::Buffer;
use std::time::Instant;
use workloads::{ratio, report, resident};

const SIZE: (u16, u16) = (120, 40);

/// Browsing, jumps, panels, zooms and searches.
const SESSION: &str = ":e0\n→→→→→→→→→→↓↓↓↓⇟⇟⇟⇞←←←←:e900000\n→→→→←←←←↓↓↑↑⇟⇞G⇞⇞←←:e500000\n1\n→→2\n→→nnnNNN0ccee\
    pp→→p:e123456\nocOll→→←←om→→oo→→op→ot→→os→ox→ob→ow→→oeiii→z→→↓↓z→→↓⇟⇞z→→⇟⇞nz→→⇟⇞z→←z→←ZZZZZZZ/no such thing\n/votes\nssSS\u{1b}fFvV?jjj\u{1b}xcrash\u{1b}";

/// Steps and jumps in the picture, with its space-time diagram.
const PICTURE: &str = "R:e900000\n→→→→←←←←:e123456\n←←←←→→→→G←←←←:e500000\n";

const ENTER: &str = "\r";
const ESC: &str = "\x1b";
const LEFT: &str = "\x1b[D";
const BACKSPACE: &str = "\x7f";

/// A crash by hand and its undoing, the story, predictions, an explanation, the end, and steps back.
const FIRST_HOUR: &[&str] = &[
    "b", "c", "u", ENTER, ENTER, ENTER, "G", "1", "1", "G", "1", "1", "G", ENTER, "w", ESC, "G", "G", LEFT, LEFT,
    BACKSPACE, BACKSPACE, "b", "i", "?", ESC, "d", LEFT, "R",
];

fn main() {
    if cfg!(debug_assertions) { lessons() } else { million_events() }
}

fn lessons() {
    for scenario in ["raft/leader-crash", "raft/nemesis"] {
        let baseline = terminal::run(scenario);
        let (opened, mut times) = terminal::view(scenario, FIRST_HOUR);
        times.sort();
        let (median, most) = (times[times.len() / 2], times[times.len() - 1]);
        println!("{scenario}: run (baseline) {baseline:.0?}");
        println!("  opened   {opened:.0?}, {:.2} times the baseline", ratio(opened, baseline));
        println!("  a key    p50 {median:.0?}  most {most:.0?}, {:.2} times the baseline", ratio(most, baseline));
    }
}

fn million_events() {
    let (plan, config) = workloads::long_logs();
    let before = resident();
    let started = Instant::now();
    World::<Raft>::new(plan.clone(), config.clone()).run(&mut ());
    let bare = started.elapsed();
    let show = || {
        let run = Run::<Raft>::new(plan.clone(), &config, Lines::None);
        let session = Box::new(run.expect("Raft does not fail"));
        Show::from_session(session, "raft/long")
    };
    let shown = show();
    println!("events                        {}", shown.session.trace().len());
    println!("running it bare (baseline)    {bare:.1?}");
    let opened = Instant::now();
    let mut first = None;
    rehearse(shown, SIZE, "?", &mut |_| first = Some(opened.elapsed()));
    let first = first.unwrap_or_default();
    println!("{:<28}  {first:.2?}, {:.2} times the baseline", "opened, after the run", ratio(first, bare));
    let mut times = Vec::new();
    let mut last = Instant::now();
    rehearse(show(), SIZE, SESSION, &mut |frame| {
        times.push((last.elapsed(), footer(frame)));
        last = Instant::now();
    });
    // The first frame includes the time to open the run.
    times.remove(0);
    let mut slowest = times.clone();
    slowest.sort_by_key(|(time, _)| std::cmp::Reverse(*time));
    for (time, footer) in slowest.iter().take(5) {
        println!("  {time:.1?} until the screen showed: {footer}");
    }
    let mut times: Vec<_> = times.into_iter().map(|(time, _)| time).collect();
    report("a key, or a part of a search", &mut times, bare);
    let keys = [PICTURE, &"→".repeat(200), &"←".repeat(400)].concat();
    let (mut times, mut last) = (Vec::new(), Instant::now());
    rehearse(show(), SIZE, &keys, &mut |_| times.push(std::mem::replace(&mut last, Instant::now()).elapsed()));
    times.remove(0);
    report("a key in the picture", &mut times, bare);

    let steps: String = [":e400000\n", &"→".repeat(5000), &"←".repeat(5000)].concat();
    let (mut times, mut last, mut memory) = (Vec::new(), Instant::now(), Vec::new());
    rehearse(show(), SIZE, &steps, &mut |_| {
        times.push(last.elapsed());
        if times.len() % 2500 == 0 {
            memory.push(resident() - before);
        }
        last = Instant::now();
    });
    times.remove(0);
    report("10,000 steps forth and back", &mut times, bare);
    let memory: Vec<String> = memory.iter().map(|megabytes| format!("{megabytes:.1}")).collect();
    println!("resident on the way           {} MB more than before the first run", memory.join(", "));
}

/// Returns the last line of a frame, which describes the effect of the key.
fn footer(frame: &Buffer) -> String {
    let y = frame.area.height - 1;
    (0..frame.area.width).map(|x| frame[(x, y)].symbol()).collect::<String>().trim().chars().take(70).collect()
}
