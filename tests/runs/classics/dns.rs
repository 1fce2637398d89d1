//! Compares name resolution with the message counts of Kurose and Ross, and checks how long caches keep their entries.

use super::assert_expectations;
use pessimist::scenario::Scenario;

/// Lets Ann look up www.shop.com before it moves from 1 to 2, adds further lookups, and asserts the claims.
fn check(settings: &str, lookups: &str, faults: &str, claims: &str) {
    let text = format!(
        r#"Scenario(title: "t", protocol: Dns(zones: {{"shop": "shop.com", "eu": "eu.shop.com"}}, {settings}),
          cluster: {{"root": ["root"], "server": ["com", "shop", "eu"], "resolver": ["r1", "r2"], "client": ["ann", "ben"]}},
          workload: [(at: "1ms", by: "shop", op: Put("www.shop.com", 1)), (at: "100ms", by: "ann", op: Get("www.shop.com")),
            (at: "500ms", by: "shop", op: Put("www.shop.com", 2)), {lookups}],
          network: (delay: "10ms"), until: "4s", faults: [{faults}], expect: [{claims}])"#
    );
    assert_expectations(&Scenario::parse("t", &text, None).unwrap(), [0]);
}

/// Returns a lookup whose label is the client's name and the second, as in `ann1`.
fn lookup(client: &str, second: u32, name: &str) -> String {
    format!(r#"(at: "{second}s", by: "{client}", op: Get("{name}"), label: "{client}{second}"),"#)
}

fn sent(count: u32) -> String {
    format!("AtLeast(Sent, {count}), AtMost(Sent, {count})")
}

#[test]
fn three_zones_take_eight_messages_and_four_take_ten() {
    for settings in ["recursive: false", "recursive: true"] {
        check(settings, "", "", &sent(8));
        check(settings, &lookup("ben", 1, "www.eu.shop.com"), "", &sent(8 + 10));
    }
}

#[test]
fn caches_save_messages() {
    check("", &lookup("ann", 1, "www.shop.com"), "", &sent(8 + 2));
    check("", &lookup("ann", 1, "mail.shop.com"), "", &sent(8 + 4));
    check("recursive: true", &lookup("ann", 1, "mail.shop.com"), "", &sent(8 + 8));
}

#[test]
fn an_address_is_stale_for_one_ttl_even_in_a_second_cache() {
    let lookups = lookup("ben", 2, "www.shop.com") + &lookup("ben", 3, "www.shop.com");
    check("recursive: true", &lookups, "", r#"Got("ben2", 1), Got("ben3", 2)"#);
    check(r#"recursive: true, ttl: "0s""#, &lookups, "", r#"Got("ben2", 2)"#);
}

#[test]
fn only_a_cached_referral_replaces_the_root() {
    let lookups = lookup("ann", 3, "www.shop.com") + &lookup("ben", 3, "www.shop.com");
    let crash = r#"(at: "300ms", do: Crash("root"))"#;
    check("", &lookups, crash, r#"Got("ann3", 2), Not(Ok("ben3"))"#);
    check(r#"referral_ttl: "1s""#, &lookups, crash, r#"Not(Ok("ann3"))"#);
}

#[test]
fn case_and_a_final_dot_do_not_matter() {
    for name in ["WWW.Shop.com", "www.shop.com."] {
        check("", &lookup("ben", 1, name), "", r#"Got("ben1", 2)"#);
    }
}
