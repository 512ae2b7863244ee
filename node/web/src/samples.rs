//! What this crate stores and sends, each variant once, as it was first written.

use record_samples::check;
use weir_model::codec::{decode, encode};

use crate::other_consoles::ConsoleMessage;

#[test]
fn files_and_messages_read_as_they_were_written() {
    check("console-address", encode::<ConsoleMessage>, decode);
}
