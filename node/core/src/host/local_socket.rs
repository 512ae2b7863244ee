//! Where commands of this machine reach the node: `weir.sock` in its data folder. A disk that can
//! only be read takes no new file; then it is a socket without one, in Linux's abstract namespace,
//! which the folder gives its name. There no file's mode keeps strangers out, and anybody may take
//! a name: node and command talk only if the other is root's or the folder's owner's.

use std::fs::{self, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use anyhow::Context;
use tokio::net::unix::{SocketAddr, UCred};
use tokio::net::{UnixListener, UnixStream};
use weir_model::text;

/// The node's end.
pub struct LocalSocket {
    listener: UnixListener,
    /// Who may ask besides root; `None`: the file's mode says it.
    owner: Option<u32>,
}

/// The socket without a file that stands for `socket`, and whose the folder is.
fn without_file(socket: &Path) -> io::Result<(PathBuf, u32)> {
    let folder = socket.parent().filter(|folder| !folder.as_os_str().is_empty());
    let about = fs::metadata(folder.unwrap_or(Path::new(".")))?;
    let name = socket.file_name().unwrap_or_default().to_string_lossy();
    let name = format!("\0weir/{:x}/{:x}/{name}", about.dev(), about.ino());
    Ok((name.into(), about.uid()))
}

fn is_trusted(user: u32, owner: u32) -> bool {
    user == 0 || user == owner
}

fn is_of(other: io::Result<UCred>, owner: u32) -> bool {
    other.is_ok_and(|other| is_trusted(other.uid(), owner))
}

fn at_file(socket: &Path) -> io::Result<UnixListener> {
    match fs::remove_file(socket) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        // Left by a process that was killed; the database's lock says that it is gone.
        Ok(()) | Err(_) => {}
    }
    let listener = UnixListener::bind(socket)?;
    fs::set_permissions(socket, Permissions::from_mode(0o600))?;
    Ok(listener)
}

impl LocalSocket {
    /// # Errors
    /// When nothing can listen in either place.
    pub fn listen(socket: &Path) -> anyhow::Result<Self> {
        let error = match at_file(socket) {
            Ok(listener) => return Ok(Self { listener, owner: None }),
            Err(error) => error,
        };
        let instead = without_file(socket)
            .and_then(|(name, owner)| Ok((UnixListener::bind(name)?, Some(owner))));
        if let Ok((listener, owner)) = instead {
            tracing::warn!(
                %error,
                "无法创建 {0}，weir 命令照常可用，其他程序须等数据盘恢复可写并重启节点 / {0} cannot be made; \
                 weir commands work all the same, other programs once the data disk can be written \
                 and the node was restarted",
                socket.display()
            );
            return Ok(Self { listener, owner });
        }
        let shown = socket.display();
        Err(error).with_context(|| text!("不能监听 {shown}", "cannot listen on {shown}"))
    }
}

impl axum::serve::Listener for LocalSocket {
    type Io = UnixStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (UnixStream, SocketAddr) {
        loop {
            let (stream, from) = axum::serve::Listener::accept(&mut self.listener).await;
            if self.owner.is_none_or(|owner| is_of(stream.peer_cred(), owner)) {
                return (stream, from);
            }
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }
}

/// A command's end.
///
/// # Errors
/// When no node answers there.
pub async fn connect(socket: &Path) -> io::Result<UnixStream> {
    let error = match UnixStream::connect(socket).await {
        Ok(stream) => return Ok(stream),
        Err(error) => error,
    };
    // Whoever may not open the file has nothing to look for beside it.
    if error.kind() == ErrorKind::PermissionDenied {
        return Err(error);
    }
    let Ok((name, owner)) = without_file(socket) else { return Err(error) };
    let instead = UnixStream::connect(name).await;
    instead.ok().filter(|stream| is_of(stream.peer_cred(), owner)).ok_or(error)
}

#[cfg(test)]
mod tests {
    use axum::serve::Listener;

    use super::*;

    /// A file's path is too long for a socket: it cannot be made, as on a disk that is only read.
    #[tokio::test]
    async fn a_command_reaches_a_node_whose_folder_takes_no_socket() {
        let top = std::env::temp_dir().join(format!("weir-socket-{}", std::process::id()));
        let folder = top.join("d".repeat(120));
        fs::create_dir_all(&folder).unwrap();
        let socket = folder.join("weir.sock");
        assert!(connect(&socket).await.is_err(), "nobody listens");
        let mut node = LocalSocket::listen(&socket).unwrap();
        assert!(!socket.exists());
        let (asked, _) = tokio::join!(connect(&socket), node.accept());
        asked.unwrap();
        assert!(connect(&top.join("weir.sock")).await.is_err(), "another folder's node");
        assert!(LocalSocket::listen(&socket).is_err(), "two nodes in one folder");
        drop(node);
        assert!(connect(&socket).await.is_err());
        fs::remove_dir_all(top).unwrap();
    }

    #[tokio::test]
    async fn a_socket_that_a_killed_node_left_is_replaced_and_stays_private() {
        let folder = std::env::temp_dir().join(format!("weir-left-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let socket = folder.join("weir.sock");
        drop(LocalSocket::listen(&socket).unwrap());
        assert!(socket.exists());
        let mut node = LocalSocket::listen(&socket).unwrap();
        assert_eq!(fs::metadata(&socket).unwrap().permissions().mode() & 0o777, 0o600);
        let (asked, _) = tokio::join!(connect(&socket), node.accept());
        asked.unwrap();
        fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn without_a_file_only_root_and_the_folders_owner_talk() {
        assert!(is_trusted(0, 998) && is_trusted(998, 998));
        assert!(!is_trusted(1_000, 998) && !is_trusted(998, 0));
    }
}
