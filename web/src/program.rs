//! A protocol in JavaScript. The worker that runs this simulator holds the code, and provides the functions that reach it.

use pessimist::program::{Connection, Program};

#[link(wasm_import_module = "program")]
unsafe extern "C" {
    /// Creates an instance of the code, and returns its number.
    safe fn connect() -> u32;
    /// Passes a line to an instance, and returns the length of its answer in bytes.
    fn ask(instance: u32, line: *const u8, length: usize) -> usize;
    /// Copies the last answer to `room`, which must have its length.
    fn receive(room: *mut u8);
}

/// One instance of the library and the code. If the code cannot be loaded, its first answer contains the error.
struct Instance(u32);

impl Connection for Instance {
    fn exchange(&mut self, question: &str) -> Result<String, String> {
        // If this step fails, a panic carries the error to the page.
        crate::listen_for_panics();
        // SAFETY: the worker only reads these bytes.
        let length = unsafe { ask(self.0, question.as_ptr(), question.len()) };
        let mut answer = vec![0; length];
        // SAFETY: the worker writes as many bytes as it has announced.
        unsafe { receive(answer.as_mut_ptr()) };
        String::from_utf8(answer).map_err(|error| error.to_string())
    }
}

/// Starts the worker's code. Messages call it `name`.
pub fn start(name: &str) -> Result<Program, String> {
    Program::from_connections(name, |_| Ok(Box::new(Instance(connect())))).map_err(|error| error.to_string())
}
