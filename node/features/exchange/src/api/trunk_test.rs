//! Tests an outside line: it registers with its carrier, or asks the far side by OPTIONS.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use weir_http::problem::Problem;
use weir_model::bilingual::BilingualText;
use weir_model::{both, text};
use weir_sip::{CarrierStatus, LineFault, Sip};

use super::trunks::named;
use crate::state::ExchangeApi;

/// A password or a line that was just saved is in use after this time.
const SETTLE_DELAY: Duration = Duration::from_secs(1);
/// Enough for eight servers that are all silent.
const SERVERS_TIMEOUT: Duration = Duration::from_secs(45);
const GATEWAY_TIMEOUT: Duration = Duration::from_secs(4);
const LOOK_INTERVAL: Duration = Duration::from_millis(100);
const NOT_REGISTERED: &str = both!(
    "没有网关注册到这条外线；请在网关上填写它的号码和密码，或为外线填写服务器",
    "no gateway has registered for this line; give the gateway its number and password, or give \
     the line a server"
);
const GATEWAY_SILENT: &str = both!(
    "网关已注册，但没有应答；若它不在通话中，请检查电源和网线",
    "the gateway has registered but does not answer; unless it is in a call, see to its power and \
     cable"
);

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct TrunkTested {
    /// What failed. Null: the far side has answered, and has taken the registration if one is due.
    pub(crate) fault: Option<BilingualText>,
}

async fn servers_fault(sip: &Sip, number: &str, began_ms: u64) -> Option<LineFault> {
    let check = |all: &[CarrierStatus]| {
        all.iter().find(|one| one.number == number)?.checked.filter(|one| one.at_ms >= began_ms)
    };
    let mut lines = sip.carriers();
    match timeout(SERVERS_TIMEOUT, lines.wait_for(|all| check(all).is_some())).await {
        Ok(Ok(all)) => check(&all)?.fault,
        Ok(Err(_)) | Err(_) => Some(LineFault::Silent),
    }
}

async fn gateway_fault(sip: &Sip, number: &str, began_ms: u64) -> Option<&'static str> {
    if !sip.bindings().borrow().iter().any(|one| one.number == number) {
        return Some(NOT_REGISTERED);
    }
    let answers = async {
        while sip.answered_ms(number).await < Some(began_ms) {
            sleep(LOOK_INTERVAL).await;
        }
    };
    timeout(GATEWAY_TIMEOUT, answers).await.is_err().then_some(GATEWAY_SILENT)
}

pub(super) async fn test(api: &ExchangeApi, number: &str) -> Result<TrunkTested, Problem> {
    let directory = api.directory();
    let (number, trunk) = named(&directory, number)?;
    let is_here = directory.extensions.get(&number).is_some_and(|one| one.site == api.config.site);
    let Some(telephony) = api.telephony.as_ref().filter(|_| is_here && api.sites.has_devices())
    else {
        return Err(Problem::bad_request(text!(
            "这条外线不在本节点上，请在其站点接有话机的节点上测试",
            "this node does not have the line; test it at the node that has its site's telephones"
        )));
    };
    sleep(SETTLE_DELAY).await;
    let (sip, number) = (&telephony.sip, number.as_str());
    let began_ms = sip.now_ms();
    sip.check_line(number).await;
    let fault = match trunk.servers.is_empty() {
        true => gateway_fault(sip, number, began_ms).await.map(str::to_owned),
        false => servers_fault(sip, number, began_ms).await.map(|fault| fault.to_string()),
    };
    Ok(TrunkTested { fault: fault.as_deref().map(BilingualText::read) })
}
