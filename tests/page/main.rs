//! Tests pages in a browser. Set `CHROMIUM` if the browser has another name.

mod release;
mod server;

use pessimist_testing::Folder;

/// An exported page has no WebAssembly, so this test needs no site.
#[test]
#[ignore = "needs Chromium"]
fn an_exported_page_plays_its_run_and_shows_timers_logs_and_stamps() {
    server::visit("recorded,player,picture", &Folder::new("page").0, &serde_json::Value::Null);
}
