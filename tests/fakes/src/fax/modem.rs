//! spandsp as the fake's modem, T.38 terminal and T.38 gateway. Nothing is freed: a fake makes a
//! handful of calls.
#![expect(unsafe_code, reason = "spandsp is a C library; it is loaded by name, to need no headers")]

use std::cell::{Cell, RefCell};
use std::ffi::{CStr, CString, c_char, c_int, c_void};
use std::path::Path;
use std::ptr::null_mut;

use anyhow::{Result, ensure};

type Pointer = *mut c_void;

unsafe extern "C" {
    fn dlopen(name: *const c_char, flags: c_int) -> Pointer;
    fn dlsym(library: Pointer, name: *const c_char) -> Pointer;
}

thread_local! {
    static LIBRARY: Pointer = unsafe { dlopen(c"libspandsp.so.2".as_ptr(), 2) };
    static PACKETS: RefCell<Vec<(Vec<u8>, c_int)>> = const { RefCell::new(Vec::new()) };
    static COMPLETION: Cell<Option<c_int>> = const { Cell::new(None) };
}

macro_rules! inferred {
    ($value:expr) => {
        _
    };
}

/// Calls a function of the library. Its arguments must have the types of its header.
macro_rules! spandsp {
    ($name:ident($($value:expr),*) as $result:ty) => {{
        let name = concat!(stringify!($name), "\0").as_ptr().cast();
        unsafe {
            let address = dlsym(LIBRARY.with(|library| *library), name);
            let function: unsafe extern "C" fn($(inferred!($value)),*) -> $result =
                std::mem::transmute_copy(&address);
            function($($value),*)
        }
    }};
}

type PacketSink = extern "C" fn(Pointer, Pointer, *const u8, c_int, c_int) -> c_int;
type EndSink = extern "C" fn(Pointer, Pointer, c_int);

extern "C" fn sent(_: Pointer, _: Pointer, bytes: *const u8, length: c_int, count: c_int) -> c_int {
    let packet = unsafe { std::slice::from_raw_parts(bytes, length as usize) }.to_vec();
    PACKETS.with_borrow_mut(|packets| packets.push((packet, count)));
    0
}

extern "C" fn ended(_: Pointer, _: Pointer, code: c_int) {
    COMPLETION.set(Some(code));
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Wiring {
    Audio,
    Terminal,
    Gateway,
}

pub(crate) struct Machinery {
    wiring: Wiring,
    /// The analogue machine; null in a T.38 terminal.
    fax: Pointer,
    /// The terminal or the gateway, and its packet layer.
    t38: (Pointer, Pointer),
    t30: Pointer,
}

pub(crate) struct Standing {
    pub(crate) pages: c_int,
    pub(crate) pages_in_file: c_int,
    pub(crate) bit_rate: c_int,
    pub(crate) has_ecm: bool,
    pub(crate) station_id: String,
    /// 0: all went well.
    pub(crate) completion: Option<c_int>,
}

impl Machinery {
    pub(crate) fn new(
        wiring: Wiring,
        file: &Path,
        sends: bool,
        id: &str,
        ecm: bool,
    ) -> Result<Self> {
        ensure!(!LIBRARY.with(|library| library.is_null()), "install libspandsp2");
        let (file, id) = (CString::new(file.as_os_str().as_encoded_bytes())?, CString::new(id)?);
        let (calls, ecm, none) = (c_int::from(sends), c_int::from(ecm), null_mut::<c_void>());
        let (mut fax, mut t38) = (none, (none, none));
        let t30 = if wiring == Wiring::Terminal {
            t38.0 = spandsp!(t38_terminal_init(none, calls, sent as PacketSink, none) as Pointer);
            t38.1 = spandsp!(t38_terminal_get_t38_core_state(t38.0) as Pointer);
            spandsp!(t38_terminal_get_t30_state(t38.0) as Pointer)
        } else {
            fax = spandsp!(fax_init(none, calls) as Pointer);
            spandsp!(fax_get_t30_state(fax) as Pointer)
        };
        if wiring == Wiring::Gateway {
            t38.0 = spandsp!(t38_gateway_init(none, sent as PacketSink, none) as Pointer);
            t38.1 = spandsp!(t38_gateway_get_t38_core_state(t38.0) as Pointer);
            spandsp!(t38_gateway_set_ecm_capability(t38.0, ecm) as ());
            spandsp!(t38_gateway_set_supported_modems(t38.0, 7) as ());
        }
        spandsp!(t30_set_tx_ident(t30, id.as_ptr()) as c_int);
        spandsp!(t30_set_ecm_capability(t30, ecm) as c_int);
        spandsp!(t30_set_phase_e_handler(t30, ended as EndSink, none) as ());
        let file = file.as_ptr();
        match sends {
            true => {
                spandsp!(t30_set_tx_file(t30, file, -1, -1) as ())
            }
            false => {
                spandsp!(t30_set_rx_file(t30, file, -1) as ())
            }
        }
        COMPLETION.set(None);
        PACKETS.take();
        Ok(Self { wiring, fax, t38, t30 })
    }

    pub(crate) fn hear(&mut self, samples: &mut [i16]) {
        let (at, count) = (samples.as_mut_ptr(), samples.len() as c_int);
        spandsp!(fax_rx(self.fax, at, count) as c_int);
    }

    pub(crate) fn take_packet(&mut self, number: u16, packet: &[u8]) {
        let (core, at, count) = (self.t38.1, packet.as_ptr(), packet.len() as c_int);
        spandsp!(t38_core_rx_ifp_packet(core, at, count, number) as c_int);
    }

    /// The next 20 ms: samples, and packets with how often each is sent.
    pub(crate) fn tick(&mut self) -> ([i16; 160], Vec<(Vec<u8>, c_int)>) {
        let (mut out, mut back, t38) = ([0_i16; 160], [0_i16; 160], self.t38.0);
        if self.wiring == Wiring::Terminal {
            spandsp!(t38_terminal_send_timeout(t38, 160) as c_int);
        } else {
            spandsp!(fax_tx(self.fax, out.as_mut_ptr(), 160) as c_int);
        }
        if self.wiring == Wiring::Gateway {
            spandsp!(t38_gateway_rx(t38, out.as_mut_ptr(), 160) as c_int);
            spandsp!(t38_gateway_tx(t38, back.as_mut_ptr(), 160) as c_int);
            self.hear(&mut back);
        }
        (out, PACKETS.take())
    }

    pub(crate) fn hang_up(&mut self) {
        spandsp!(t30_terminate(self.t30) as ());
    }

    pub(crate) fn standing(&self) -> Standing {
        let (t30, mut numbers) = (self.t30, [0_i32; 32]);
        spandsp!(t30_get_transfer_statistics(t30, numbers.as_mut_ptr()) as ());
        let id = spandsp!(t30_get_rx_ident(t30) as *const c_char);
        let id = if id.is_null() { c"" } else { unsafe { CStr::from_ptr(id) } };
        let [bit_rate, ecm, sent, received, in_file, ..] = numbers;
        Standing {
            pages: sent.max(received),
            pages_in_file: in_file,
            bit_rate,
            has_ecm: ecm != 0,

            station_id: id.to_string_lossy().into_owned(),
            completion: COMPLETION.get(),
        }
    }
}
