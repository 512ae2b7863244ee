//! Which call-outs are recorded.

use weir_media::callout::CalloutRecording;
use weir_media::recording::RecordingSubject;
use weir_model::directory::Directory;
use weir_model::id::{Hash, PersonId, PlanId};

use super::people::People;

impl People {
    /// Where the site's policy names the plan, in whichever version it runs, or where any call of
    /// that person would be recorded.
    pub fn recording(
        &self,
        directory: &Directory,
        version: Hash,
        person: &PersonId,
    ) -> Option<CalloutRecording> {
        let runs = |plan: &PlanId| {
            self.sounds
                .versions
                .plan(plan, version)
                .is_some_and(|then| then.plans.contains_key(plan))
        };
        let (recorder, named) = (self.recorder.as_ref()?, vec![person.to_string()]);
        let policy = directory.recording_policy(&self.site);
        let is_wanted = policy.is_some_and(|policy| policy.plans.iter().any(runs))
            || recorder.rules.wants(&RecordingSubject { named, ..RecordingSubject::default() });
        let name = directory.people.get(person).map(|one| one.name.clone()).unwrap_or_default();
        is_wanted.then(|| CalloutRecording { recorder: recorder.clone(), name })
    }
}
