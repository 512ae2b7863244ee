//! Whether the host's clock follows a time server.

/// As the kernel was told by chrony, ntpd or systemd-timesyncd.
#[expect(unsafe_code, reason = "there is no safe view of adjtimex(2)")]
pub(crate) fn is_synchronized() -> bool {
    // SAFETY: a timex is numbers alone; all zeros ask for nothing to be changed.
    let mut state: libc::timex = unsafe { std::mem::zeroed() };
    // SAFETY: the kernel writes to it during the call, and keeps nothing of it.
    let answer = unsafe { libc::adjtimex(&raw mut state) };
    answer >= 0 && state.status & libc::STA_UNSYNC == 0
}
