//! Tells systemd that the node is ready (`Type=notify`), so that `systemctl start` returns once it
//! answers. Without systemd, or with `Type=exec`, this does nothing.

use std::os::linux::net::SocketAddrExt;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};

/// There is no `STOPPING=1`: the node may restart within the same process, which systemd would then
/// kill.
pub fn notify_ready() {
    let Some(named) = std::env::var_os("NOTIFY_SOCKET") else { return };
    let address = match named.as_bytes().strip_prefix(b"@") {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(&named),
    };
    let sent = address.and_then(|address| {
        let socket = UnixDatagram::unbound()?;
        socket.set_nonblocking(true)?;
        socket.send_to_addr(b"READY=1", &address)
    });
    if let Err(error) = sent {
        tracing::warn!(%error, "systemd was not told / 未能通知 systemd");
    }
}
