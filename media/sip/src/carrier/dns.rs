//! Questions to DNS that getaddrinfo(3) cannot ask: for SRV records, or to a carrier's own name
//! server. glibc's resolver sends them, with its retries and its fallback to TCP. Refuses to take
//! a failure of DNS for the answer that there are no records.

use std::ffi::{c_int, c_ulong};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddrV4};

use simple_dns::rdata::RData;
use simple_dns::{CLASS, Name, Packet, PacketFlag, Question, RCODE, TYPE};
use weir_media_rules::sip::srv::SrvRecord;

const ANSWER_BYTES_MAX: usize = 16 << 10;
/// Records of one name that are used.
const RECORDS_MAX: usize = 16;
/// How long a name server has for each try, and how many tries there are.
const TRY_TIMEOUT_S: c_int = 2;
const TRIES_MAX: c_int = 2;

/// The start of glibc's `struct __res_state`, and more than enough room for the rest.
#[repr(C)]
struct ResolverState {
    retrans: c_int,
    retry: c_int,
    options: c_ulong,
    nscount: c_int,
    nsaddr_list: [libc::sockaddr_in; 3],
    rest: [u64; 128],
}

#[expect(unsafe_code, reason = "resolver(3); the signatures are those of resolv.h")]
unsafe extern "C" {
    fn __res_ninit(state: *mut ResolverState) -> c_int;
    fn __res_nclose(state: *mut ResolverState);
    fn res_nsend(
        state: *mut ResolverState,
        query: *const u8,
        query_length: c_int,
        answer: *mut u8,
        answer_length: c_int,
    ) -> c_int;
}

/// Blocks until a name server has answered, or all have had their tries.
#[expect(unsafe_code, reason = "there is no safe view of resolver(3)")]
fn exchange(query: &[u8], server: Option<SocketAddrV4>) -> Option<Vec<u8>> {
    let mut answer = vec![0; ANSWER_BYTES_MAX];
    let (length, room) = (c_int::try_from(query.len()).ok()?, c_int::try_from(answer.len()).ok()?);
    let family = libc::sa_family_t::try_from(libc::AF_INET).ok()?;
    // SAFETY: all its fields are integers, and res_ninit wants them zeroed.
    let mut state: ResolverState = unsafe { std::mem::zeroed() };
    // SAFETY: `state` is larger than glibc's, and stays in its place until it is closed.
    if unsafe { __res_ninit(&raw mut state) } != 0 {
        return None;
    }
    (state.retrans, state.retry) = (TRY_TIMEOUT_S, TRIES_MAX);
    let listed = (state.nscount, state.nsaddr_list);
    if let Some(server) = server {
        let [first, ..] = &mut state.nsaddr_list;
        (first.sin_family, first.sin_port) = (family, server.port().to_be());
        first.sin_addr.s_addr = server.ip().to_bits().to_be();
        state.nscount = 1;
    }
    // SAFETY: both buffers are as long as they are said to be.
    let got =
        unsafe { res_nsend(&raw mut state, query.as_ptr(), length, answer.as_mut_ptr(), room) };
    // Closing frees what belongs to each server that is counted.
    (state.nscount, state.nsaddr_list) = listed;
    // SAFETY: it was opened above, and is not used again.
    unsafe { __res_nclose(&raw mut state) };
    answer.truncate(usize::try_from(got).ok()?);
    Some(answer)
}

/// The records of a response that `read` makes something of. `None`: it is no answer.
pub(crate) fn records<T>(
    response: &[u8],
    read: impl Fn(&RData<'_>) -> Option<T>,
) -> Option<Vec<T>> {
    let packet = Packet::parse(response).ok()?;
    let found = packet.answers.iter().filter_map(|record| read(&record.rdata));
    matches!(packet.rcode(), RCODE::NoError | RCODE::NameError).then(|| found.collect())
}

async fn ask(name: &str, kind: TYPE, server: Option<SocketAddrV4>) -> Option<Vec<u8>> {
    let mut id = [0; 2];
    getrandom::fill(&mut id).ok()?;
    let query = {
        let mut query = Packet::new_query(u16::from_be_bytes(id));
        query.set_flags(PacketFlag::RECURSION_DESIRED);
        let name = Name::new(name).ok()?;
        query.questions.push(Question::new(name, kind.into(), CLASS::IN.into(), false));
        query.build_bytes_vec().ok()?
    };
    tokio::task::spawn_blocking(move || exchange(&query, server)).await.ok()?
}

pub(crate) fn srv_record(data: &RData<'_>) -> Option<SrvRecord> {
    let RData::SRV(srv) = data else { return None };
    let target = srv.target.to_string();
    // The root as a target says that there is no such service.
    let is_server = !target.is_empty() && srv.port > 0;
    is_server.then_some(SrvRecord {
        priority: srv.priority,
        weight: srv.weight,
        target,
        port: srv.port,
    })
}

pub(crate) fn address(data: &RData<'_>) -> Option<IpAddr> {
    match data {
        RData::A(a) => Some(IpAddr::from(Ipv4Addr::from(a.address))),
        RData::AAAA(a) => Some(IpAddr::from(Ipv6Addr::from(a.address))),
        _ => None,
    }
}

/// `None`: DNS did not answer.
pub(super) async fn services(name: &str, server: Option<SocketAddrV4>) -> Option<Vec<SrvRecord>> {
    let mut found = records(&ask(name, TYPE::SRV, server).await?, srv_record)?;
    found.sort();
    found.truncate(RECORDS_MAX);
    Some(found)
}

/// The addresses of a host at this name server.
pub(super) async fn addresses(host: &str, server: SocketAddrV4) -> Vec<IpAddr> {
    let (v4, v6) =
        tokio::join!(ask(host, TYPE::A, Some(server)), ask(host, TYPE::AAAA, Some(server)));
    let found = [v4, v6].into_iter().flatten().filter_map(|response| records(&response, address));
    found.flatten().take(RECORDS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// One SRV record for `a`: priority 1, weight 2, `b.a:5060`.
    const RESPONSE: &[u8] = b"\0\x01\x81\x80\0\x01\0\x01\0\0\0\0\x01a\0\0\x21\0\x01\
        \xc0\x0c\0\x21\0\x01\0\0\0\x3c\0\x0a\0\x01\0\x02\x13\xc4\x01b\xc0\x0c";

    #[test]
    fn a_failure_of_dns_is_not_an_empty_answer() {
        let record = SrvRecord { priority: 1, weight: 2, target: "b.a".into(), port: 5_060 };
        assert_eq!(records(RESPONSE, srv_record), Some(vec![record]));
        let header = |code: u8| [0, 1, 0x81, 0x80 | code, 0, 0, 0, 0, 0, 0, 0, 0];
        assert_eq!(records(&header(3), srv_record), Some(Vec::new()));
        assert_eq!(records(&header(2), srv_record), None);
    }

    proptest! {
        #[test]
        fn no_damaged_response_panics(
            damage in prop::collection::vec((0..RESPONSE.len(), any::<u8>()), 0..4),
            length in 0..=RESPONSE.len(),
        ) {
            let mut response = RESPONSE.to_vec();
            for (at, byte) in damage {
                response[at] = byte;
            }
            for part in [&response[..], &response[..length]] {
                let found = records(part, srv_record).unwrap_or_default();
                prop_assert!(found.iter().all(|one| one.port > 0 && !one.target.is_empty()));
                prop_assert_eq!(crate::trial::dns_response(part), found.len());
            }
        }
    }
}
