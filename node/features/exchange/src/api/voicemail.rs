//! Messages in the mailboxes of this site. Over HTTPS people hear and remove their own; of others'
//! they learn nothing.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::IntoResponse;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::ranges::wave_in_ranges;

use crate::problems;
use crate::state::{ExchangeApi, Shared};
use crate::telephony::softphone;
use crate::telephony::voicemail::{VoiceMessage, Voicemail, VoicemailError};

/// One message, as `weir voicemail list` prints it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "VoiceMessage")]
pub(crate) struct VoiceMessageAnswer {
    pub(crate) id: String,
    /// The number that it was left for.
    pub(crate) mailbox: String,
    pub(crate) from: String,
    /// Whose that is, if it is known.
    pub(crate) name: Option<String>,
    pub(crate) left_unix_ms: u64,
    pub(crate) seconds: u32,
    pub(crate) heard: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct VoiceMessagesAnswer {
    pub(crate) messages: Vec<VoiceMessageAnswer>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct VoiceMessageChange {
    pub(crate) heard: bool,
}

fn answer((id, message): (String, VoiceMessage)) -> VoiceMessageAnswer {
    let VoiceMessage { mailbox, from, from_name, left_ms, recording, heard, .. } = message;
    VoiceMessageAnswer {
        id,
        mailbox: mailbox.to_string(),
        from,
        name: Some(from_name).filter(|name| !name.is_empty()),
        left_unix_ms: left_ms.0,
        seconds: recording.ms.div_ceil(1_000),
        heard,
    }
}

/// Whether whoever asks may hear messages for this number.
fn may_hear(core: &Core, headers: &HeaderMap, mailbox: &str) -> Result<bool, Problem> {
    let Some(person) = author(core, headers)?.person else { return Ok(true) };
    let directory = core.consensus.view().borrow().state.directory.clone();
    Ok(softphone::has_number(&directory, &core.config.site, &person, mailbox))
}

fn voicemail(api: &ExchangeApi) -> Result<&Voicemail, Problem> {
    let telephony = api.telephony.as_deref().ok_or_else(problems::no_telephones)?;
    Ok(&telephony.voicemail)
}

fn own<'n>(
    api: &'n ExchangeApi,
    headers: &HeaderMap,
    id: &str,
) -> Result<(&'n Voicemail, VoiceMessage), Problem> {
    let voicemail = voicemail(api)?;
    let message = voicemail.message(id).map_err(Problem::from)?;
    match may_hear(api, headers, message.mailbox.as_str())? {
        true => Ok((voicemail, message)),
        false => Err(VoicemailError::Unknown.into()),
    }
}

pub(crate) async fn list(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<VoiceMessagesAnswer>, Problem> {
    let mut messages = Vec::new();
    let Some(telephony) = api.telephony.as_deref() else {
        return Ok(Json(VoiceMessagesAnswer { messages }));
    };
    for message in telephony.voicemail.messages(None) {
        if may_hear(&api, &headers, message.1.mailbox.as_str())? {
            messages.push(answer(message));
        }
    }
    Ok(Json(VoiceMessagesAnswer { messages }))
}

/// The message as a WAV file.
pub(crate) async fn sound(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<impl IntoResponse, Problem> {
    let (voicemail, message) = own(&api, &headers, &id)?;
    let wave = voicemail.wave(message.recording).await.map_err(Problem::from)?;
    Ok(wave_in_ranges(&headers, wave))
}

pub(crate) async fn change(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(asked): Json<VoiceMessageChange>,
) -> Result<Json<VoiceMessageAnswer>, Problem> {
    let (voicemail, _) = own(&api, &headers, &id)?;
    voicemail.set_heard(&id, asked.heard).await.map_err(Problem::from)?;
    let message = voicemail.message(&id).map_err(Problem::from)?;
    Ok(Json(answer((id, message))))
}

pub(crate) async fn remove(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<VoiceMessageAnswer>, Problem> {
    let (voicemail, message) = own(&api, &headers, &id)?;
    voicemail.remove(&id).await.map_err(Problem::from)?;
    Ok(Json(answer((id, message))))
}

impl From<VoicemailError> for Problem {
    fn from(error: VoicemailError) -> Self {
        problems::voice_message(matches!(error, VoicemailError::Unknown), error)
    }
}
