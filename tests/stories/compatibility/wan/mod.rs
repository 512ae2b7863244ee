//! What needs a network namespace: the stored nodes have fixed addresses.

mod level_2;
mod opened;
mod stored;
mod surface;
