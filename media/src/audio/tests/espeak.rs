//! The real espeak-ng, and programs that are none.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use super::super::speech::speak;
use super::super::voices::{espeak_voice, with_breaths};

use super::*;

fn seconds(speech: &Speech) -> f64 {
    speech.samples.len() as f64 / f64::from(speech.rate)
}

async fn said(text: &str) -> Speech {
    speak(&EspeakNg::default(), text, Lang::ZhCn).await.unwrap()
}

#[tokio::test]
async fn both_languages_are_spoken_and_a_mixed_text_is_both() {
    let chinese = said("请立即撤离。").await;
    let english = said("Leave the valley now.").await;
    let mixed = said("请立即撤离。Leave the valley now.").await;
    for speech in [&chinese, &english] {
        assert!((0.5..6.0).contains(&seconds(speech)), "{}", seconds(speech));
        assert!(speech.samples.iter().any(|sample| sample.unsigned_abs() > 3_000));
    }
    let wants = seconds(&chinese) + seconds(&english) + 0.15;
    assert!((seconds(&mixed) - wants).abs() < 0.01, "{} {wants}", seconds(&mixed));
}

/// What the voice would say, as espeak-ng writes sounds.
fn sounds(text: &str) -> String {
    let voice = espeak_voice(Lang::ZhCn);
    let said = Command::new("espeak-ng").args(["-v", voice, "-q", "-x", text]).output().unwrap();
    assert!(said.status.success());
    String::from_utf8(said.stdout).unwrap()
}

/// The 3,755 of GB 2312's first level. With a voice that falls back to English, most tones are
/// numbers: 红 is "hong two".
#[test]
fn no_common_character_is_spoken_in_english() {
    let common: String = include_str!("common.txt").split_whitespace().collect();
    assert_eq!(common.chars().count(), 3_755);
    let said = sounds(&with_breaths(&common));
    assert!(!said.contains("(en)"), "{said}");
    // A text without any mark is spoken whole, too.
    assert_eq!(said.split_whitespace().count(), 3_755, "some are silent");
}

#[test]
fn a_warning_has_its_own_sounds_and_tones() {
    let said = sounds("洪水红色预警，请立即向安置点转移");
    let read = "hong2 shui3 hong2 se4 yu4 jing3, qing3 li4 ji2 xiang4 an1 zhi4 dian3 zhuan3 yi2";
    assert_eq!(said, sounds(read));
}

#[tokio::test]
async fn numbers_are_written_out_before_a_voice_speaks() {
    assert_eq!(said("水位128.5米").await, said("水位一百二十八点五米").await);
}

/// 24 kHz where it is Chinese, 16 kHz where it is English.
struct TwoRates;

impl TtsEngine for TwoRates {
    fn speak<'a>(&'a self, _: &'a str, lang: Lang) -> BoxFuture<'a, Result<Speech, TtsError>> {
        let rate = if lang == Lang::ZhCn { 24_000 } else { 16_000 };
        let samples = tone(rate, rate as usize, 0.3);
        Box::pin(async move { Ok(Speech { rate, samples }) })
    }
}

#[tokio::test]
async fn voices_of_different_rates_follow_each_other() {
    for (text, rate) in [("请撤离。Leave.", 24_000), ("Leave. 请撤离。", 16_000)] {
        let said = speak(&TwoRates, text, Lang::ZhCn).await.unwrap();
        assert_eq!(said.rate, rate);
        assert!((seconds(&said) - 2.15).abs() < 0.01, "{}", seconds(&said));
        // The second is the same tone: half a second from its end, away from the seam.
        let len = rate as usize / 2;
        let second = &said.samples[said.samples.len() - len..][..len / 2];
        let turns = second.windows(2).filter(|two| (two[0] < 0) != (two[1] < 0)).count();
        assert!((248..=252).contains(&turns), "500 Hz turn 250 times in a quarter: {turns}");
        let loudest = second.iter().map(|sample| sample.unsigned_abs()).max().unwrap();
        assert!((9_500..10_200).contains(&loudest), "{loudest}");
    }
}

#[tokio::test]
async fn a_natural_voice_speaks_its_languages_and_espeak_ng_the_others() {
    let folder = TempDir::new().unwrap();
    let heard = folder.path().join("heard");
    let speech = Speech { rate: 24_000, samples: tone(24_000, 24_000, 0.3) };
    fs::write(folder.path().join("tone.wav"), wave::write(&speech)).unwrap();
    let script = format!("cat > {}; cat {}/tone.wav", heard.display(), folder.path().display());
    let program = program(&folder, &script);
    let languages = [Lang::ZhCn].into();
    let voice = NaturalVoice::new(program, Vec::new(), languages, Duration::from_secs(20));
    let mixed = speak(&voice, "3号闸已开。Leave the valley now.", Lang::ZhCn).await.unwrap();
    assert_eq!(fs::read_to_string(heard).unwrap(), "三号闸已开。");
    let english = seconds(&said("Leave the valley now.").await);
    assert!((seconds(&mixed) - 1.15 - english).abs() < 0.01, "{} {english}", seconds(&mixed));
    assert!(voice.speaks("3", Lang::ZhCn) && !voice.speaks("Leave.", Lang::ZhCn));
}

/// A text is a text: no options, no phonemes, no files.
#[tokio::test]
async fn nothing_in_a_text_is_a_command() {
    for text in
        ["-f /etc/passwd", "--stdin -w x.wav", "[[h@l'oU]]", "<speak>走</speak>", "走\0\u{7}走"]
    {
        assert!(seconds(&said(text).await) > 0.1, "{text}");
    }
    let plain = said("abc").await;
    assert_eq!(said("[[abc]]").await, plain);
}

#[tokio::test]
async fn a_text_too_long_or_without_words_is_refused() {
    let long = speak(&Scripted, &"洪".repeat(700), Lang::ZhCn).await;
    assert!(matches!(long, Err(TtsError::TooLong(2_100))), "{long:?}");
    let none = speak(&Scripted, "——。", Lang::ZhCn).await;
    assert!(matches!(none, Err(TtsError::Nothing)), "{none:?}");
}

/// A speech program of our own making.
fn engine(folder: &TempDir, script: &str) -> EspeakNg {
    EspeakNg::at(program(folder, script))
}

fn program(folder: &TempDir, script: &str) -> PathBuf {
    let path = folder.path().join("engine");
    fs::write(&path, format!("#!/bin/sh\n{script}\n")).unwrap();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
    path
}

/// The service's home is its data folder.
#[tokio::test]
async fn espeak_ng_leaves_nothing_in_the_users_home() {
    let (folder, home) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let script = format!("HOME={0} TMPDIR={0} exec espeak-ng \"$@\"", home.path().display());
    engine(&folder, &script).speak("走", Lang::ZhCn).await.unwrap();
    assert_eq!(fs::read_dir(home.path()).unwrap().count(), 0);
}

#[tokio::test]
async fn a_program_that_never_ends_is_ended() {
    let folder = TempDir::new().unwrap();
    let note = folder.path().join("pid");
    let engine = engine(&folder, &format!("echo $$ > {}; exec sleep 600", note.display()));
    let late = engine.with_timeout(Duration::from_secs(1)).speak("走", Lang::ZhCn).await;
    assert!(matches!(late, Err(TtsError::Late(1))), "{late:?}");
    let pid = fs::read_to_string(note).unwrap().trim().parse().unwrap();
    until(|| ended(pid)).await;
}

#[tokio::test]
async fn a_program_that_fails_babbles_or_is_missing_is_told_apart() {
    let folder = TempDir::new().unwrap();
    let babbling = engine(&folder, "exec yes").speak("走", Lang::ZhCn).await;
    assert!(matches!(babbling, Err(TtsError::TooMuch)), "{babbling:?}");
    let failing = engine(&folder, "echo no voice >&2; exit 3").speak("走", Lang::ZhCn).await;
    assert!(matches!(&failing, Err(TtsError::Failed(why)) if why.contains("no voice")));
    let wordless = engine(&folder, "echo hello").speak("走", Lang::ZhCn).await;
    assert!(matches!(wordless, Err(TtsError::Failed(_))), "{wordless:?}");
    let missing = EspeakNg::at("/nowhere/espeak-ng".into()).speak("走", Lang::ZhCn).await;
    assert!(matches!(missing, Err(TtsError::Start { .. })), "{missing:?}");
}

#[test]
fn a_wave_is_read_back_and_nothing_else_is() {
    let speech = Speech { rate: 22_050, samples: vec![1, -2, 3] };
    let file = wave::write(&speech);
    assert_eq!(wave::read(&file), Some(speech));
    for len in 0..44 {
        assert_eq!(wave::read(&file[..len]), None, "{len}");
    }
    let mut stereo = file;
    stereo[22] = 2;
    assert_eq!(wave::read(&stereo), None);
}
