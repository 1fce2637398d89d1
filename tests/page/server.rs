//! Serves the live page to a browser, which runs the checks of `drive.js` and reports their results.
#![expect(clippy::disallowed_methods, clippy::disallowed_types, reason = "a server waits for its browser")]

use pessimist_testing::pessimist;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::time::{Duration, Instant};

/// The path below which the page is served, because many hosts do not serve a site at the root.
const BELOW: &str = "/a/path/";

/// Below this path, the download of the simulator stops halfway and never ends.
const STALLED: &str = "stalled/";

/// The page must not load anything from other hosts. This server is allowed, so only the sandbox itself keeps code from it.
/// `WITNESS` reports all errors in the page to this test, except that a file has not loaded because the page is being left.
const POLICY: &str = "default-src 'self' data: blob:; style-src 'self' 'unsafe-inline'; script-src 'self' 'unsafe-inline' 'unsafe-eval' blob: data:";
const WITNESS: &str = "<head><script>addEventListener('beforeunload',()=>{window.isLeft=true});\
for(const kind of ['error','unhandledrejection','securitypolicyviolation'])\
addEventListener(kind,event=>window.isLeft&&event.target.src||fetch('wrong',{method:'POST',body:kind+': '+(event.message||event.reason?.stack||event.blockedURI||event.target.outerHTML)}),true);\
console.error=(...words)=>fetch('wrong',{method:'POST',body:words.join(' ')})</script>";

/// The time that an answer takes after a request for `slow-down`. It is much longer than the page's pause in typing.
const SLOW_ANSWER: Duration = Duration::from_millis(1500);

/// Maximum duration of a visit: our choice.
const DEADLINE: Duration = Duration::from_secs(15 * 60);

/// The results of the checks by their names, and the paths below `reached/` that were requested.
pub struct Visit {
    pub report: Value,
    pub reached: BTreeSet<String>,
}

pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Exports a run. Each of its options follows a `+`.
fn recorded_page(name: &str) -> Vec<u8> {
    pessimist(["run", "--format", "html"]).args(name.split('+')).output().unwrap().stdout
}

struct Request {
    stream: TcpStream,
    method: String,
    /// The path below [`BELOW`].
    path: String,
    body: String,
}

/// Returns the requests as they arrive. Each is read by its own thread, because a browser can open a connection before it has a
/// request for it, and that must not hold up the others.
fn requests(listener: TcpListener) -> Receiver<Request> {
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let sender = sender.clone();
            std::thread::spawn(move || sender.send(read_request(stream)?).ok());
        }
    });
    receiver
}

fn read_request(stream: TcpStream) -> Option<Request> {
    let mut reader = BufReader::new(&stream);
    let mut first = String::new();
    reader.read_line(&mut first).ok()?;
    let mut length = 0;
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).ok()?;
        match line.trim().split_once(':') {
            Some((name, value)) if name.eq_ignore_ascii_case("content-length") => {
                length = value.trim().parse().ok()?
            }
            Some(_) => {}
            None => break,
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).ok()?;
    let mut words = first.split_whitespace();
    let (method, path) = (words.next()?.to_owned(), words.next()?.strip_prefix(BELOW)?.to_owned());
    let path = path.split('?').next()?.to_owned();
    Some(Request { stream, method, path, body: String::from_utf8_lossy(&body).into_owned() })
}

fn respond(mut stream: &TcpStream, found: Option<(&str, &[u8])>) {
    let (status, (kind, body)) = found.map_or(("404 Not Found", ("text/plain", &b""[..])), |found| ("200 OK", found));
    let head = format!(
        "HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {}\r\nContent-Security-Policy: {POLICY}\r\nConnection: close\r\n\r\n",
        body.len()
    );
    let _ = stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(body));
}

/// Sends half of a file. The caller keeps the connection open.
fn respond_halfway(mut stream: &TcpStream, body: &[u8]) {
    let head = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\nCache-Control: no-store\r\n\r\n", body.len());
    let _ = stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(&body[..body.len() / 2]));
}

fn is_root() -> bool {
    Command::new("id").arg("-u").output().is_ok_and(|id| id.stdout == b"0\n")
}

fn start_browser(profile: &Path, address: &str) -> Child {
    let name = std::env::var("CHROMIUM").unwrap_or_else(|_| "chromium".to_owned());
    let mut browser = Command::new(&name);
    if name.contains("firefox") {
        std::fs::create_dir_all(profile).unwrap();
        // As in Chromium, scroll bars must take no room.
        std::fs::write(profile.join("user.js"), r#"user_pref("ui.useOverlayScrollbars", 1);"#).unwrap();
        browser.args(["--headless", "--window-size=1300,900", "--no-remote", "--profile"]).arg(profile);
    } else {
        browser
            .args(["--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking"])
            // Chromium does not start as root without this option.
            .args(is_root().then_some("--no-sandbox"))
            .args(["--disable-component-update", "--disable-sync", "--window-size=1300,900"])
            // The narrow frames stand for phones, whose scroll bars take no room.
            .arg("--hide-scrollbars")
            .arg(format!("--user-data-dir={}", profile.display()));
    }
    browser
        .arg(address)
        .stderr(Stdio::null())
        .spawn()
        .unwrap_or_else(|error| panic!("{name} cannot be started: {error}"))
}

/// Runs these checks, and panics if one fails. The files in `scratch` replace those of the site, and `wanted` is the checks' input.
pub fn visit(checks: &str, scratch: &Path, wanted: &Value) -> Visit {
    let root = root();
    let site = root.join("target/site");
    let folders = [scratch.to_owned(), site.clone(), root.join("tests/page"), root.join("web/node_modules/axe-core")];
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}{BELOW}drive.html#{checks}", listener.local_addr().unwrap());
    let mut browser = start_browser(&scratch.join("profile"), &address);
    let (mut wrong, mut reached, mut stalled) = (Vec::new(), BTreeSet::new(), Vec::new());
    let mut pages = BTreeMap::new();
    let requests = requests(listener);
    let start = Instant::now();
    let report = loop {
        if start.elapsed() > DEADLINE {
            let _ = browser.kill().and_then(|()| browser.wait());
            panic!("the checks {checks} did not end in {DEADLINE:?}");
        }
        let Ok(Request { stream, method, path, body }) = requests.recv_timeout(Duration::from_millis(100)) else {
            assert!(browser.try_wait().unwrap().is_none(), "the browser stopped before its visit ended");
            continue;
        };
        match (method.as_str(), path.as_str()) {
            (_, path) if path.starts_with("reached/") => {
                reached.insert(path.to_owned());
                respond(&stream, None);
            }
            (_, path) if path.starts_with("languages/") => {
                respond(&stream, Some(("text/plain", &std::fs::read(root.join(path)).unwrap())));
            }
            ("POST", "report") => {
                respond(&stream, Some(("text/plain", b"")));
                break body;
            }
            ("POST", _) => {
                wrong.push(body);
                respond(&stream, Some(("text/plain", b"")));
            }
            // The request that follows waits, as on a slow network.
            (_, "slow-down") => {
                respond(&stream, Some(("text/plain", b"")));
                std::thread::sleep(SLOW_ANSWER);
            }
            (_, "wanted.json") => respond(&stream, Some(("application/json", wanted.to_string().as_bytes()))),
            (_, path) if path == "recorded.html" || path.starts_with("recorded/") => {
                let name = path.strip_prefix("recorded/").unwrap_or("raft/leader-crash");
                let page = pages.entry(name.to_owned()).or_insert_with(|| recorded_page(name));
                respond(&stream, Some(("text/html", page)));
            }
            (_, path) if path.strip_prefix(STALLED) == Some("pessimist.wasm.lz") => {
                respond_halfway(&stream, &std::fs::read(site.join("pessimist.wasm.lz")).unwrap());
                stalled.push(stream);
            }
            (_, path) => {
                let path = path.strip_prefix(STALLED).unwrap_or(path);
                let kind = match path.rsplit('.').next() {
                    Some("html") => "text/html",
                    Some("css") => "text/css",
                    Some("js") => "text/javascript",
                    Some("svg") => "image/svg+xml",
                    _ => "application/octet-stream",
                };
                let file = folders.iter().find_map(|folder| std::fs::read(folder.join(path)).ok());
                let file = file.map(|file| match path {
                    "index.html" | "assignment.html" => {
                        String::from_utf8(file).unwrap().replacen("<head>", WITNESS, 1).into_bytes()
                    }
                    _ => file,
                });
                respond(&stream, file.as_deref().map(|file| (kind, file)));
            }
        }
    };
    let _ = browser.kill().and_then(|()| browser.wait());
    let report: Value = serde_json::from_str(&report).unwrap();
    let errors: Vec<String> = serde_json::from_value(report["errors"].clone()).unwrap();
    assert!(errors.is_empty(), "{}", errors.join("\n\n"));
    assert!(wrong.is_empty(), "the page complains:\n{}", wrong.join("\n"));
    println!("milliseconds for each part: {}", report["took"]);
    Visit { report, reached }
}

#[test]
fn a_silent_connection_does_not_hold_up_a_request() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let _silent = TcpStream::connect(address).unwrap();
    let mut asking = TcpStream::connect(address).unwrap();
    write!(asking, "GET {BELOW}index.html HTTP/1.1\r\n\r\n").unwrap();
    assert_eq!(requests(listener).recv_timeout(Duration::from_secs(60)).unwrap().path, "index.html");
}
