//! The pages of a test: the report with its latencies and messages, and the timeline of requests. They load nothing else.

use super::TestRun;
use super::latency::colour;
use super::log::Shown;
use super::requests::{Outcome, Request, Requests};
use pessimist_check::measures::short;
use pessimist_node::{EventId, SimTime};
use pessimist_report::diagram::{DiagramPart, svg};
use pessimist_report::page_head;
use pessimist_scenario::RecordedRun;
use pessimist_trace::{Exported, MOST_DRAWN, Trace, cut, escape_xml, grouped, recorded_log_line};

/// Maximum number of requests in the timeline, and of characters in a message or a value. Our choice, so that pages open at once.
const MOST_REQUESTS: usize = 2_000;
const LONGEST_TEXT: usize = 400;

const STYLE: &str = include_str!("page.css");

/// The messages at the beginning of a run, as many as a diagram can show.
pub struct Messages {
    /// The diagram as an SVG file, and for the page; `None` if the first instant alone has too many events.
    pub diagram: Option<(String, DiagramPart)>,
    /// A line for each message that is sent or lost.
    lines: Vec<String>,
    /// If the run is longer: a sentence that says so, and the command that draws a later part.
    rest: Vec<String>,
}

/// The part of a run that must be repeated for [`Messages`], because a trace does not keep their content.
pub enum Repetition {
    Whole,
    Until(SimTime),
    Nothing,
}

impl Repetition {
    pub fn from_run(run: &TestRun) -> Repetition {
        let whole = run.opened.session.trace();
        // A step that has failed is not repeated, because it may hang again.
        let failed = whole.ids().next_back().filter(|_| run.failure.is_some());
        match whole.ids().nth(MOST_DRAWN).or(failed).map(|id| whole.record(id).time().0.checked_sub(1)) {
            None => Repetition::Whole,
            Some(Some(until)) => Repetition::Until(SimTime(until)),
            Some(None) => Repetition::Nothing,
        }
    }
}

impl Messages {
    /// Draws the messages. `repeated` is the run's [`Repetition`], with a line for each event. `run_command` returns the command `run`
    /// for this run, with further options.
    pub fn new(
        run: &TestRun,
        repeated: Option<(RecordedRun, String)>,
        title: &str,
        run_command: &dyn Fn(&[&str]) -> String,
    ) -> std::io::Result<Messages> {
        let session = &run.opened.session;
        let whole = session.trace();
        let surplus = whole.ids().nth(MOST_DRAWN);
        let rest = surplus.map_or_else(Vec::new, |id| describe_rest(whole, whole.record(id).time(), run_command));
        let drawn = match (surplus, &repeated) {
            (None, _) => session,
            (Some(_), Some((beginning, _))) => &beginning.session,
            (Some(_), None) => return Ok(Messages { diagram: None, lines: Vec::new(), rest }),
        };
        let exported = Exported {
            trace: drawn.trace(),
            name: title.to_owned(),
            title: format!("Messages in {title}"),
            caption: rest.clone(),
            from: SimTime::ZERO,
            end: drawn.end(),
        };
        let mut file = Vec::new();
        svg(&exported, &mut file)?;
        let diagram = Some((String::from_utf8_lossy(&file).into_owned(), DiagramPart::new(&exported)));
        let lines = message_lines(drawn.trace(), repeated.as_ref().map_or("", |(_, lines)| lines));
        Ok(Messages { diagram, lines, rest })
    }
}

fn describe_rest(trace: &Trace, end: SimTime, run_command: &dyn Fn(&[&str]) -> String) -> Vec<String> {
    let events = grouped(trace.len() as u64);
    let from_us = end.0 / 1_000;
    let from = format!("{from_us}us");
    let until = format!("{}us", from_us + from_us / 4);
    vec![
        format!(
            "The run has {events} events. This is the part before {} s. To draw a later part:",
            short(end.0 as f64 / 1e9)
        ),
        run_command(&["--format", "svg", "--from", &from, "--until", &until, "--out", "part.svg"]),
    ]
}

/// Selects the messages among the lines of the first events. Later events get a line without the message's content.
fn message_lines(trace: &Trace, lines: &str) -> Vec<String> {
    let shown = Shown { stderr: false, sends: true, receipts: false };
    let all = trace.ids().zip(lines.lines().map(Some).chain(std::iter::repeat(None)));
    all.filter(|(id, _)| shown.has(trace.record(*id).kind()))
        .map(|(id, line)| {
            line.map_or_else(|| recorded_log_line(trace, id, None), |line| cut(line, LONGEST_TEXT, ".."))
        })
        .collect()
}

/// Returns the main page. `output` is the text that the test has printed, and `links` has the other files of its folder.
pub fn report(title: &str, output: &str, links: &[String], plot: &str, messages: &Messages) -> String {
    let links: Vec<String> =
        links.iter().map(|file| format!("<a href=\"./{0}\">{0}</a>", escape_xml(file))).collect();
    let diagram = messages.diagram.as_ref().map(|(_, DiagramPart { markup, data })| {
        format!(
            "<div id=\"diagram\" class=\"scrolls\" tabindex=\"0\">{markup}</div>\n\
             <script>\n{}\nmarkDiagram(document.getElementById('diagram'),{data});\n</script>",
            DiagramPart::SCRIPT
        )
    });
    [
        page_head(title, STYLE),
        format!("<h1>{}</h1>\n<nav>{}</nav>", escape_xml(title), links.join(" ")),
        format!("<h2>Result</h2>\n<pre>{}</pre>", escape_xml(output)),
        format!("<h2>Latency over time</h2>\n{plot}"),
        "<p>ok: it succeeded. fail: it had no effect. info: its effect is unknown, as after a timeout.</p>"
            .to_owned(),
        format!("<h2>Messages</h2>\n<pre>{}</pre>", escape_xml(&messages.rest.join("\n"))),
        diagram.unwrap_or_default(),
        "<h2>Contents of these messages</h2>".to_owned(),
        format!("<pre class=\"scrolls\" tabindex=\"0\">{}</pre>", escape_xml(&messages.lines.join("\n"))),
        "</body></html>\n".to_owned(),
    ]
    .join("\n")
}

/// Returns a page with a column for each client. Two requests stand side by side if they were concurrent.
pub fn timeline(title: &str, requests: &Requests, trace: &Trace) -> String {
    let shown = &requests.0[..requests.0.len().min(MOST_REQUESTS)];
    let clients = trace.cluster().group(pessimist_kernel::CLIENTS);
    // Each start and each end is a line of the grid. Lines count from 1, and the names take the first row.
    let mut events: Vec<EventId> = shown.iter().flat_map(|it| [it.start.event, last_event(it)]).collect();
    events.sort();
    let line_of = |event: EventId| events.partition_point(|other| *other < event) + 2;
    let colours = Outcome::ALL.map(|outcome| format!(".{}{{--colour:{}}}", outcome.name(), colour(outcome)));
    let mut lines = vec![
        page_head(&format!("Timeline of {title}"), &format!("{STYLE}{}", colours.concat())),
        format!("<h1>Timeline of {}</h1>", escape_xml(title)),
        "<p>Time runs down, not to scale. Requests that stand side by side were concurrent.</p>".to_owned(),
    ];
    if shown.len() < requests.0.len() {
        let (shown, all) = (grouped(shown.len() as u64), grouped(requests.0.len() as u64));
        lines.push(format!("<p>These are the first {shown} of {all} requests; history.txt has all.</p>"));
    }
    lines.push("<div class=\"timeline\">".to_owned());
    lines.extend(clients.iter().map(|client| format!("<b>{}</b>", escape_xml(trace.cluster().name(*client)))));
    for request in shown {
        let column = clients.iter().position(|client| *client == request.client).unwrap_or(0) + 1;
        let area = format!("{}/{column}/{}", line_of(request.start.event), line_of(last_event(request)));
        let outcome = request.end.as_ref().map_or(Outcome::Info, |end| end.outcome).name();
        let value = request.end.as_ref().map_or(&request.value, |end| &end.value);
        let error = request.end.as_ref().and_then(|end| end.error.as_deref()).unwrap_or_default();
        let text = escape_xml(&cut(&format!("{} {value} {error}", request.name), LONGEST_TEXT, ".."));
        let start = format!("{} at {}", request.start.event, trace.instant(request.start.event));
        let latency = request.latency_ms().map_or("no end".to_owned(), |latency| format!("{} ms", short(latency)));
        lines.push(format!("<div class=\"{outcome}\" style=\"grid-area:{area}\"><b>{outcome}</b> {text}<br><small>{start}, {latency}</small></div>"));
    }
    lines.join("\n") + "\n</div></body></html>\n"
}

/// Returns the event that ends a request, or one after all others.
fn last_event(request: &Request) -> EventId {
    request.end.as_ref().map_or(EventId(u32::MAX), |end| end.moment.event)
}
