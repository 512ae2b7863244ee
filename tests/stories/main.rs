//! Stories played against real processes on this machine. A module is one part
//! of what Weir promises, a test one thing that a person would see.

mod access;
mod backup;
mod between;
mod calls;
mod compatibility;
mod console;
mod cut;
mod desk;
mod desk_day;
mod directory;
mod doctor;
#[cfg(test)]
mod duty_tables;
mod ear;
mod edge;
mod edited;
mod erased;
mod face;
mod failover;
mod faults;
mod fax;
mod field;
mod floods;
mod full;
#[cfg(test)]
mod gauges;
mod hearing;
mod installed;
mod island;
mod joining;
mod kept;
mod links;
mod map_data;
mod meeting;
mod members;
mod metrics;
mod night;
mod page;
mod pair;
mod people;
#[cfg(test)]
mod phone_book;
mod pictures;
mod platforms;
mod reads;
mod refused;
mod replaced;
mod sessions;
mod settings;
mod short;
mod simulation;
mod speech;
mod survivor;
mod touch;
mod unknown;
mod unseen;
mod upgrade;
mod voice_install;
