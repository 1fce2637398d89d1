//! Jobs on several threads, with results that do not depend on the number of threads.

use rayon::ThreadPool;
use rayon::prelude::*;
use std::sync::Mutex;

/// Does the jobs `0..count` and returns their results in this order. Without a `pool`, it uses the pool of the calling thread.
pub fn in_parallel<T: Send>(pool: Option<&ThreadPool>, count: usize, job: &(dyn Fn(usize) -> T + Sync)) -> Vec<T> {
    let results: Vec<Mutex<Option<T>>> = (0..count).map(|_| Mutex::new(None)).collect();
    for_each_index(pool, count, &|index| {
        let result = job(index);
        *results[index].lock().expect("only this job uses the lock") = Some(result);
    });
    results.into_iter().map(|result| result.into_inner().ok().flatten().expect("every job is done")).collect()
}

/// Calls `job` with each index. This function is not generic, because each instance of a parallel iterator takes long to compile.
fn for_each_index(pool: Option<&ThreadPool>, count: usize, job: &(dyn Fn(usize) + Sync)) {
    let all = || (0..count).into_par_iter().for_each(job);
    match pool {
        Some(pool) => pool.install(all),
        None => all(),
    }
}
