//! Encodes a text as a QR code. `web/page/qr.js` is the other side.
//!
//! This is a module of its own, so that a class can vote before the much larger simulator has loaded.

use qrcodegen::{QrCode, QrCodeEcc};
use std::cell::RefCell;

thread_local! {
    /// The text, and afterwards its code.
    static BYTES: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates memory for a text of `length` bytes, and returns its address.
#[unsafe(no_mangle)]
pub extern "C" fn room(length: usize) -> *mut u8 {
    BYTES.with_borrow_mut(|bytes| {
        bytes.resize(length, 0);
        bytes.as_mut_ptr()
    })
}

/// Encodes the text, and returns the number of squares along one side. Returns 0 if the text is too long.
#[unsafe(no_mangle)]
pub extern "C" fn encode() -> i32 {
    let Ok(code) = QrCode::encode_binary(&BYTES.take(), QrCodeEcc::Low) else { return 0 };
    let side = code.size();
    BYTES.set((0..side * side).map(|index| code.get_module(index % side, index / side).into()).collect());
    side
}

/// Returns the address of the squares: one byte for each, row by row, and 1 for a dark one.
#[unsafe(no_mangle)]
pub extern "C" fn squares() -> *const u8 {
    BYTES.with_borrow(|bytes| bytes.as_ptr())
}
