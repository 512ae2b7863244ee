//! How the C and C++ libraries of this process ask its host for memory (Rust code has mimalloc):
//! what is large is asked for by itself and given back at once. Left alone, glibc learns from the
//! first large piece that it gets back to keep all later ones of that size, in every thread's own
//! heap.

use std::ffi::c_int;

/// Pieces as large as this are given back at once, in bytes.
const LARGE: c_int = 1 << 20;
/// So much of a heap's free end may stay, in bytes.
const SPARE: c_int = 4 << 20;

/// Before any other thread begins.
#[expect(unsafe_code, reason = "mallopt(3) only takes numbers; there is no safe view of it")]
pub fn give_back() {
    for (what, bytes) in [(libc::M_MMAP_THRESHOLD, LARGE), (libc::M_TRIM_THRESHOLD, SPARE)] {
        // SAFETY: no pointer goes in or out, and no other thread is there yet. A refusal
        // leaves things as they were.
        let _taken = unsafe { libc::mallopt(what, bytes) };
    }
}
