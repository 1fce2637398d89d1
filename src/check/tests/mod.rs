//! Tests of all checkers: each gets a history that it must accept and one that it must reject.

mod answers;
mod authority;
pub mod calls;
mod conditions;
mod divergence;
pub mod dsl;
mod evidence;
mod intent;
mod models;
mod naive;
mod omissions;
mod order;
mod promises;
mod sessions;
mod states;
mod stores;
mod strong_convergence;
mod time;
mod transactions;
mod workloads;
