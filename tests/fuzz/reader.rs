//! The target of `hack/fuzz`. `PARSER` selects the parser.

#![no_main]

mod input;

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    let _ = input::read(&std::env::var("PARSER").unwrap(), bytes);
});
