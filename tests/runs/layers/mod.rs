//! Tests of one layer that need layers above it, mostly to run a scenario with a real protocol.

mod protocols {
    mod knows;
    mod service;
}

mod trace {
    mod export;
    mod order;
    mod recorded;
}

mod explain {
    mod why_not;
}

mod check {
    mod claims;
    mod monitors;
    mod mutants;
    mod runs;
}

mod explore;
mod scenario;
