//! Weir as a person meets it: processes on this machine, started, killed, cut
//! off and asked through their own API. It holds what the stories in
//! `tests/stories` share and judges nothing itself. It refuses to wait without
//! a deadline and to leave a process behind.

pub mod api;
pub mod browser;
pub mod camera;
pub mod capability;
pub mod census;
pub mod cluster;
pub mod database;
pub mod disk;
pub mod edge;
pub mod exported;
pub mod flood;
pub mod follow;
pub mod hearing;
pub mod http;
pub mod load;
pub mod netns;
pub mod node;
pub mod people;
pub mod phones;
pub mod ports;
pub mod program;
pub mod radio;
pub mod receivers;
pub mod relay;
pub mod scrape;
pub mod sms;
pub mod speakers;
pub mod spoken;
pub mod station;
pub mod tracker;
pub mod wait;
pub mod writers;
