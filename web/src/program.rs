//! A protocol in JavaScript or Python. The worker that runs this simulator holds the code, and provides the functions that reach it.

use pessimist_course::{SCRIPT_HOST, Serve};
use pessimist_node::{ESCAPE, Escape};
use pessimist_program::{Connection, Duty, Program};

#[link(wasm_import_module = "program")]
unsafe extern "C" {
    /// Creates an instance of the code, and returns its number.
    safe fn connect(repeats_steps: bool) -> u32;
    /// Passes a line or a frame to an instance, and returns the length of its answer in bytes.
    fn ask(instance: u32, question: *const u8, length: usize, is_frame: bool) -> usize;
    /// Copies the last answer to `room`, which must have its length.
    fn receive(room: *mut u8);
    /// Runs the job of a script, and calls [`requested`] with `serve` for each of its lines.
    fn script(job: *const u8, length: usize, serve: *mut ());
    /// Gives the script the reply to its last line.
    fn reply(text: *const u8, length: usize);
    /// Calls [`guarded`] with this argument, and catches the exception of `leave`.
    fn guard(work: *mut ());
    /// Throws an exception of JavaScript.
    safe fn leave() -> !;
}

/// One instance of the library and the code. If the code cannot be loaded, its first answer contains the error.
struct Instance(u32);

impl Instance {
    fn answer(&self, question: &[u8], is_frame: bool) -> Vec<u8> {
        // SAFETY: the worker only reads these bytes.
        let length = unsafe { ask(self.0, question.as_ptr(), question.len(), is_frame) };
        let mut answer = vec![0; length];
        // SAFETY: the worker writes as many bytes as it has announced.
        unsafe { receive(answer.as_mut_ptr()) };
        answer
    }
}

impl Connection for Instance {
    fn exchange(&mut self, question: &str) -> Result<String, String> {
        String::from_utf8(self.answer(question.as_bytes(), false)).map_err(|error| error.to_string())
    }

    fn exchange_bytes(&mut self, question: &[u8]) -> Result<Vec<u8>, String> {
        Ok(self.answer(question, true))
    }
}

/// Starts the worker's code. Messages call it `name`.
pub fn start(name: &str) -> Result<Program, String> {
    // SAFETY: `guard` passes the pointer to `guarded`, before it returns.
    let guard = |mut work: &mut dyn FnMut()| unsafe { guard((&raw mut work).cast()) };
    ESCAPE.get_or_init(|| Escape::new(guard, || leave()));
    // SAFETY: `script` only reads the job, and passes the pointer to `requested` before it returns.
    SCRIPT_HOST.get_or_init(|| |job, mut serve| unsafe { script(job.as_ptr(), job.len(), (&raw mut serve).cast()) });
    let connected = |duty| Ok(Box::new(Instance(connect(duty == Duty::Check))) as _);
    Program::from_connections(name, connected).map_err(|error| error.to_string())
}

/// Does the work that was passed to `guard`.
///
/// # Safety
///
/// `work` must be the argument of a call of `guard` that has not returned.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn guarded(work: *mut ()) {
    // SAFETY: `start` has made the pointer from this type.
    unsafe { (*work.cast::<&mut dyn FnMut()>())() }
}

/// Answers a line of a script, which `receive` has ready.
///
/// # Safety
///
/// `serve` must be the argument of a call of `script` that has not returned, and `length` that of the line.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn requested(serve: *mut (), length: usize) {
    let mut line = vec![0; length];
    // SAFETY: the worker writes as many bytes as it has announced, and only reads the reply. `start` has made the pointer from this type.
    unsafe {
        receive(line.as_mut_ptr());
        if let Some(text) = (*serve.cast::<&mut Serve<'_>>())(&String::from_utf8_lossy(&line)) {
            reply(text.as_ptr(), text.len());
        }
    }
}
