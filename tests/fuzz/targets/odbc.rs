//! Any bytes as the lines that an ODBC worker answers, and their rows as those of each table.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    weir_gauges::sl323::trial::worker_answers(bytes);
    weir_gauges::sl323::trial::worker_failure(bytes);
});
