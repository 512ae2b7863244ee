//! The worker that unpacks, alone, for this crate's tests. The product starts it as
//! `weir unpack-worker`.

fn main() -> std::io::Result<()> {
    weir_video::camera::serve_unpacking()
}
