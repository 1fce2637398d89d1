//! Compresses its input like `gzip -9 -n`, but searches longer. The WebAssembly becomes 4 % smaller, and browsers unpack it as usual.

use std::io::{self, Write};
use std::num::NonZeroU64;
use zopfli::{Format, Options};

fn main() -> io::Result<()> {
    // One pass already takes seconds, and leaves enough room below the limit in `web/build`.
    let options = Options { iteration_count: NonZeroU64::MIN, ..Options::default() };
    let mut out = io::stdout().lock();
    zopfli::compress(options, Format::Gzip, io::stdin().lock(), &mut out)?;
    out.flush()
}
