//! The camera's side: units become blocks of a bounded length in time; own
//! symbols leave as soon as they are full, those for repair follow spread over a
//! part of the next block, because losses come in bursts.

use std::collections::VecDeque;

use raptorq::{ObjectTransmissionInformation, SourceBlockEncoder};

use super::format::{FIRST_PIECE, LAST_PIECE_BIT, NEXT_PIECE, REORDERED_BIT};
use super::format::{HEAD_BYTES, SYMBOL_BYTES_MAX, SYMBOLS_MAX, Symbol, VideoReport};
use super::ladder::SMALL_MIN_BPS;
use super::late_repair::{ClosedBlock, LateRepair};
use super::unit::{UNIT_MAX, UnitKind, VideoUnit, WHOLE_UNIT_MAX, unit_code};

/// Headers of QUIC, UDP and IP around each datagram.
const AROUND_BYTES: usize = 70;
/// Before each unit in a block: kind, time, length.
pub(super) const UNIT_HEADER_BYTES: usize = 9;
/// What a burst may be ahead of its time.
const SEND_AHEAD_MAX_MS: u64 = 40;
/// Fewer say nothing of the loss: a burst of four among ten is no forty percent.
const JUDGED_MIN: u64 = 30;
/// Own symbols of a small still.
const STILL_SYMBOLS_MIN: u64 = 16;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SenderConfig {
    /// What may be sent, headers in.
    pub rate_bps: u64,
    pub block_ms: u64,
    /// Smaller symbols survive bursts better where little is sent. A multiple of 8.
    pub symbol_bytes: usize,
    /// Older than this, waiting symbols are no use any more.
    pub queue_ms: u64,
    /// Repair that is sent whatever is lost, of a million.
    pub repair_ppm: u64,
    /// The way is short enough to repair a loss after its report, so a clean one gets no repair.
    pub repairs_late: bool,
}

impl SenderConfig {
    pub fn at(rate_bps: u64) -> Self {
        let symbol_bytes = if rate_bps < 200_000 { 544 } else { SYMBOL_BYTES_MAX };
        let (repair_ppm, repairs_late) = (100_000, false);
        Self { rate_bps, block_ms: 400, symbol_bytes, queue_ms: 1_500, repair_ppm, repairs_late }
    }

    /// For stills, each of which may take as long as until the next.
    pub fn stills(rate_bps: u64, every_ms: u64) -> Self {
        Self { queue_ms: every_ms.max(1_500), ..Self::at(rate_bps) }
    }

    /// For a road that loses little and has room: short blocks, little repair.
    pub fn near(rate_bps: u64) -> Self {
        let (symbol_bytes, repair_ppm, repairs_late) = (SYMBOL_BYTES_MAX, 20_000, true);
        Self { rate_bps, block_ms: 100, symbol_bytes, queue_ms: 700, repair_ppm, repairs_late }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SenderCounters {
    pub units: u64,
    /// Too long, or more than the rate carries.
    pub units_dropped: u64,
    pub blocks: u64,
    pub own_symbols: u64,
    pub repair_symbols: u64,
    pub bytes: u64,
}

#[derive(Debug)]
struct QueuedSymbol {
    symbol: Symbol,
    due_ms: u64,
}

/// Turns video units into paced datagrams with repair symbols.
#[derive(Debug)]
pub struct Sender {
    stream: u16,
    config: SenderConfig,
    block: u32,
    seq: u16,
    /// The block that is being filled, and how much of it was handed out.
    bytes: Vec<u8>,
    symbols_sent: u16,
    began_ms: u64,
    waiting: VecDeque<QueuedSymbol>,
    /// Bits that may be sent, and since when that was counted.
    credit: u64,
    credited_ms: u64,
    loss_ppm: u64,
    last_report: Option<VideoReport>,
    late: LateRepair,
    needs_key: bool,
    /// Somebody over there needs a key frame; others may not.
    is_key_frame_requested: bool,
    /// The block of the last key frame, and what left last of it.
    key: Option<(u32, Option<u16>)>,
    counters: SenderCounters,
}

impl Sender {
    pub fn new(stream: u16, config: SenderConfig, now_ms: u64) -> Self {
        Self {
            stream,
            config,
            block: 0,
            seq: 0,
            bytes: Vec::new(),
            symbols_sent: 0,
            began_ms: now_ms,
            waiting: VecDeque::new(),
            credit: 0,
            credited_ms: now_ms,
            loss_ppm: 20_000,
            last_report: None,
            late: LateRepair::new(now_ms),
            needs_key: true,
            is_key_frame_requested: false,
            key: None,
            counters: SenderCounters::default(),
        }
    }

    pub fn counters(&self) -> SenderCounters {
        self.counters
    }

    pub fn loss_ppm(&self) -> u64 {
        self.loss_ppm
    }

    /// A key frame is wanted. Said until one comes.
    pub fn needs_key(&self) -> bool {
        self.needs_key || self.is_key_frame_requested
    }

    /// From the next block on.
    pub fn set_rate(&mut self, rate_bps: u64) {
        self.config.rate_bps = rate_bps;
    }

    /// Another kind of picture follows. What waits was made for the one before,
    /// and is dropped.
    pub fn change(&mut self, now_ms: u64, config: SenderConfig) {
        self.drop_waiting();
        self.config = config;
        self.began_ms = now_ms;
        self.needs_key = true;
    }

    /// How long it takes to send what waits.
    pub fn waiting_ms(&self) -> u64 {
        let bits = |one: &QueuedSymbol| (HEAD_BYTES + one.symbol.bytes.len() + AROUND_BYTES) * 8;
        let bits: usize = self.waiting.iter().map(bits).sum();
        u64::try_from(bits).unwrap_or(u64::MAX).saturating_mul(1_000) / self.config.rate_bps.max(1)
    }

    /// What is left for a moving picture itself, of all that may be sent; 0 where
    /// a block would hold nothing but its repair.
    pub fn picture_bps(&self) -> u64 {
        let symbol = u64::try_from(self.config.symbol_bytes).unwrap_or(1);
        let around = u64::try_from(AROUND_BYTES + HEAD_BYTES).unwrap_or(0);
        let block_bits = self.config.rate_bps * self.config.block_ms / 1_000;
        let all = block_bits / 8 / (symbol + around);
        let own = (1..=all).rev().find(|own| own + self.repairs(*own) <= all).unwrap_or(0);
        own * symbol * 8 * 1_000 / self.config.block_ms.max(1) * 95 / 100
    }

    /// What the ladder has to choose by: a moving picture's share where one fits,
    /// else that of stills.
    pub fn carries_bps(&self) -> u64 {
        match self.picture_bps() {
            moving if moving >= SMALL_MIN_BPS => moving,
            _ => self.still_bps().min(SMALL_MIN_BPS - 1),
        }
    }

    /// The same for stills, each of which is one block, however long it takes.
    pub fn still_bps(&self) -> u64 {
        let symbol = u64::try_from(self.config.symbol_bytes).unwrap_or(1);
        let around = u64::try_from(AROUND_BYTES + HEAD_BYTES).unwrap_or(0);
        let own = STILL_SYMBOLS_MIN;
        let all = (own + self.repairs(own)) * (symbol + around);
        self.config.rate_bps * own * symbol / all.max(1) * 95 / 100
    }

    /// So many symbols for repair: for the loss that was seen, and a burst.
    fn repairs(&self, own: u64) -> u64 {
        1 + (own * (self.config.repair_ppm + 3 * self.loss_ppm)).div_ceil(1_000_000)
    }

    /// What the other side says of the stream.
    pub fn handle_report(&mut self, report: &VideoReport) {
        if report.stream != self.stream {
            return;
        }
        let before = self.last_report.unwrap_or_default();
        let received = u64::from(report.received.wrapping_sub(before.received));
        let lost = u64::from(report.lost.saturating_sub(before.lost));
        let all = received + lost;
        // Out of order, or of a receiver that began anew.
        if all > u64::from(u32::MAX / 2) {
            if follows(report.newest, before.newest) && report.newest != before.newest {
                self.last_report = Some(*report);
            }
            return;
        }
        for (block, count) in self.late.handle_report(self.credited_ms, report.lost) {
            self.repair(&block, count, self.credited_ms, 0);
        }
        if all >= JUDGED_MIN {
            let now_ppm = lost * 1_000_000 / all;
            self.loss_ppm = if now_ppm > self.loss_ppm {
                (self.loss_ppm + now_ppm) / 2
            } else {
                (self.loss_ppm * 15 + now_ppm) / 16
            }
            .clamp(5_000, 300_000);
            self.last_report = Some(*report);
        }
        // Who has not seen the last key frame yet asks for what is under way.
        let knows = match self.key {
            None => true,
            Some((block, Some(seq))) => self.is_out(block) && follows(report.newest, seq),
            Some((_, None)) => false,
        };
        // The camera may take ten seconds: who can follow goes on seeing.
        self.is_key_frame_requested |= report.wants_key && knows;
    }

    /// Nothing of the block is to be sent any more.
    fn is_out(&self, block: u32) -> bool {
        self.block != block && self.waiting.iter().all(|one| one.symbol.block != block)
    }

    /// A longer unit is cut into pieces.
    pub fn piece_max(&self) -> usize {
        let own_max = usize::from(SYMBOLS_MAX) * self.config.symbol_bytes;
        own_max.saturating_sub(UNIT_HEADER_BYTES).clamp(1, WHOLE_UNIT_MAX)
    }

    /// Takes a unit in; what waits for a key frame is dropped.
    pub fn unit(&mut self, now_ms: u64, unit: &VideoUnit) {
        let begins = matches!(unit.kind, UnitKind::Key | UnitKind::Still);
        if (!begins && self.needs_key) || unit.bytes.len() > UNIT_MAX {
            self.counters.units_dropped += 1;
            // What follows would build on it.
            self.needs_key |= unit.kind != UnitKind::Sound;
            return;
        }
        let (piece_max, mut rest) = (self.piece_max(), unit.bytes.as_slice());
        let order = if unit.is_reordered { REORDERED_BIT } else { 0 };
        let code = unit_code(unit.kind, unit.codec) | order;
        let mut piece_code = FIRST_PIECE;
        while let Some((piece, after @ [_, ..])) = rest.split_at_checked(piece_max) {
            self.append(now_ms, piece_code, unit.at_ms, piece);
            (piece_code, rest) = (NEXT_PIECE, after);
        }
        let code = if piece_code == FIRST_PIECE { code } else { code | LAST_PIECE_BIT };
        self.append(now_ms, code, unit.at_ms, rest);
        self.counters.units += 1;
        if begins {
            (self.needs_key, self.is_key_frame_requested) = (false, false);
            self.key = Some((self.block, None));
        }
        // Nothing follows a still for seconds.
        if unit.kind == UnitKind::Still {
            self.close(now_ms);
        }
    }

    /// Adds a unit or a piece of one to the block, or begins the next block with it.
    fn append(&mut self, now_ms: u64, code: u8, at_ms: u32, bytes: &[u8]) {
        let own_max = usize::from(SYMBOLS_MAX) * self.config.symbol_bytes;
        let full = self.bytes.len() + UNIT_HEADER_BYTES + bytes.len() > own_max;
        if !self.bytes.is_empty() && (full || now_ms >= self.began_ms + self.config.block_ms) {
            self.close(now_ms);
        }
        if self.bytes.is_empty() {
            self.began_ms = now_ms;
        }
        self.bytes.push(code);
        self.bytes.extend(at_ms.to_be_bytes());
        self.bytes.extend(u32::try_from(bytes.len()).unwrap_or(0).to_be_bytes());
        self.bytes.extend(bytes);
        self.hand_out(now_ms);
    }

    /// Own symbols that are full.
    fn hand_out(&mut self, now_ms: u64) {
        let size = self.config.symbol_bytes;
        while let Some(bytes) = {
            let from = usize::from(self.symbols_sent) * size;
            // The last may yet turn out to be the block's last.
            (from + size < self.bytes.len()).then(|| self.bytes[from..from + size].to_vec())
        } {
            let number = self.symbols_sent;
            self.symbols_sent += 1;
            self.wait(now_ms, self.symbol(number, None, bytes));
        }
    }

    fn symbol(&self, number: u16, symbols: Option<u16>, bytes: Vec<u8>) -> Symbol {
        Symbol {
            stream: self.stream,
            seq: 0,
            block: self.block,
            number,
            symbols,
            symbol_bytes: self.config.symbol_bytes,
            bytes,
        }
    }

    fn wait(&mut self, due_ms: u64, symbol: Symbol) {
        let at = self.waiting.iter().rposition(|one| one.due_ms <= due_ms).map_or(0, |at| at + 1);
        self.waiting.insert(at, QueuedSymbol { symbol, due_ms });
    }

    /// The block is complete: its last own symbols, and those for repair.
    fn close(&mut self, now_ms: u64) {
        let size = self.config.symbol_bytes;
        let own = u16::try_from(self.bytes.len().div_ceil(size)).unwrap_or(SYMBOLS_MAX);
        for number in self.symbols_sent..own {
            let from = usize::from(number) * size;
            let to = (from + size).min(self.bytes.len());
            let bytes = self.bytes.get(from..to).unwrap_or_default().to_vec();
            self.wait(now_ms, self.symbol(number, Some(own), bytes));
        }
        self.counters.own_symbols += u64::from(own);
        let mut bytes = std::mem::take(&mut self.bytes);
        bytes.resize(usize::from(own) * size, 0);
        let number = self.block;
        let block = ClosedBlock { number, own_symbols: own, bytes, closed_ms: now_ms, repairs: 0 };
        if self.config.repairs_late && self.late.is_clean(now_ms) {
            self.late.keep(block);
        } else {
            let count = u32::try_from(self.repairs(u64::from(own))).unwrap_or(1);
            let count = count + self.late.take_owed().min(u32::from(own));
            self.repair(&block, count, now_ms, self.config.block_ms / 2);
        }
        self.counters.blocks += 1;
        self.block = self.block.wrapping_add(1);
        self.symbols_sent = 0;
    }

    /// The next `count` repair symbols of a block, spread over so long.
    fn repair(&mut self, block: &ClosedBlock, count: u32, now_ms: u64, spread_ms: u64) {
        let shape = shape(block.own_symbols, self.config.symbol_bytes);
        let encoder = SourceBlockEncoder::new(0, &shape, &block.bytes);
        for (nth, packet) in (1..).zip(encoder.repair_packets(block.repairs, count)) {
            let (place, bytes) = packet.split();
            let number = u16::try_from(place.encoding_symbol_id()).unwrap_or(u16::MAX);
            let symbol = self.symbol(number, Some(block.own_symbols), bytes);
            let due_ms = now_ms + spread_ms * nth / u64::from(count);
            self.wait(due_ms, Symbol { block: block.number, ..symbol });
            self.counters.repair_symbols += 1;
        }
    }

    /// Everything due that the rate allows; to be asked every 10 ms or so.
    pub fn poll(&mut self, now_ms: u64) -> Vec<Vec<u8>> {
        if !self.bytes.is_empty() && now_ms >= self.began_ms + self.config.block_ms {
            self.close(now_ms);
        }
        let passed = now_ms.saturating_sub(self.credited_ms);
        self.credited_ms = now_ms;
        let most = (self.config.rate_bps * SEND_AHEAD_MAX_MS / 1_000).max(16_000);
        self.credit = (self.credit + self.config.rate_bps * passed / 1_000).min(most);
        let mut out = Vec::new();
        while let Some(first) = self.waiting.front() {
            if now_ms > first.due_ms + self.config.queue_ms {
                self.overflow();
                break;
            }
            let length = HEAD_BYTES + first.symbol.bytes.len();
            let bits = u64::try_from((length + AROUND_BYTES) * 8).unwrap_or(u64::MAX);
            if first.due_ms > now_ms || bits > self.credit {
                break;
            }
            self.credit -= bits;
            let Some(mut first) = self.waiting.pop_front() else { break };
            first.symbol.seq = self.seq;
            if let Some((block, last)) = &mut self.key
                && *block == first.symbol.block
            {
                *last = Some(self.seq);
            }
            self.seq = self.seq.wrapping_add(1);
            self.counters.bytes += u64::try_from(length).unwrap_or(0);
            out.push(first.symbol.write());
        }
        out
    }

    /// More came than the rate carries: what waits is old, and only a key frame
    /// helps.
    fn overflow(&mut self) {
        let waits = u64::try_from(self.waiting.len()).unwrap_or(0);
        self.counters.units_dropped += waits.min(1);
        self.drop_waiting();
        self.needs_key = true;
    }

    fn drop_waiting(&mut self) {
        self.waiting.clear();
        self.late.clear();
        self.key = None;
        if !self.bytes.is_empty() {
            self.bytes.clear();
            self.block = self.block.wrapping_add(1);
            self.symbols_sent = 0;
        }
    }
}

/// Sequence numbers count round.
fn follows(seq: u16, other: u16) -> bool {
    seq.wrapping_sub(other) < 0x8000
}

/// What RaptorQ is to know of a block.
pub(super) fn shape(own: u16, symbol_bytes: usize) -> ObjectTransmissionInformation {
    let length = u64::from(own) * u64::try_from(symbol_bytes).unwrap_or(0);
    let size = u16::try_from(symbol_bytes).unwrap_or(8);
    ObjectTransmissionInformation::new(length, size, 1, 1, 8)
}
