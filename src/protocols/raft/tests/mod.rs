//! Tests of the paper's figures and of common pitfalls.

mod chaos;
mod figures;
mod lab;
mod leases;
mod members;
mod mutants;
mod overlapped;
mod pitfalls;
mod scripts;

use super::{Config, Raft, Timer};
use lab::Lab;
use pessimist_node::{Datum, Op};

const THREE: &[&str] = &["n1", "n2", "n3"];

/// Starts three servers. n1 leads term 1, and all servers know it.
fn led_by_n1(config: Config) -> Lab<Raft> {
    let mut lab = Lab::new(THREE, config);
    elect(&mut lab, "n1");
    lab
}

/// Elects a server, and lets it send two heartbeats, so that all servers know which entries are committed.
fn elect<N: lab::Subject>(lab: &mut Lab<N>, name: &str) {
    lab.fire_and_deliver(name, Timer::Election);
    assert!(lab.leads(name), "{name} leads");
    heartbeat(lab, name);
}

fn heartbeat<N: lab::Subject>(lab: &mut Lab<N>, name: &str) {
    for _ in 0..2 {
        lab.fire_and_deliver(name, Timer::Heartbeat);
    }
}

fn put(key: &str, value: i64) -> Op {
    Op::Put(key.into(), Datum::Int(value))
}

fn add(key: &str, value: i64) -> Op {
    Op::Append(key.into(), Datum::Int(value))
}

fn get(key: &str) -> Op {
    Op::Get(key.into())
}
