//! Puts names in the place of the ids in a sentence. Rules refuse without the directory at hand,
//! often at another site, and the command line needs their ids; a person at a console does not.
//!
//! An id is a Latin word that stands alone in the Chinese half. That tells it from the words of a
//! command, from quoted input, and from an English word that is spelt like it.

mod pieces;

use weir_model::bilingual::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::RecordId;

use self::pieces::is_in_word;
pub use self::pieces::pieces;

/// A sound without a name goes by so many of its first characters.
const EXCERPT_CHARS_MAX: usize = 24;

/// Rewords a sentence of the node's own. What a person wrote must not pass through here.
pub fn with_names(directory: &Directory, text: &BilingualText) -> BilingualText {
    let words: Vec<&str> = pieces(&text.zh).collect();
    let (mut zh, mut en) = (String::new(), Vec::from_iter(pieces(&text.en).map(str::to_owned)));
    for (at, word) in words.iter().enumerate() {
        let name = stands_alone(&words, at).then(|| name(directory, word)).flatten();
        // An id beside its name, or inside it, is meant to be read.
        let Some(name) = name.filter(|name| !text.zh.contains(&name.zh)) else {
            zh.push_str(word);
            continue;
        };
        zh.push_str(&name.zh);
        if let Some(same) = en.iter_mut().find(|one| one.as_str() == *word) {
            *same = name.en;
        }
    }
    let mut en = en.concat();
    // A run or a call that is gone has no name.
    if let Some(id) = words.iter().find(|word| word.parse::<RecordId>().is_ok())
        && zh.contains("没有")
    {
        zh = zh.replace(&format!(" {id}"), "").replacen("没有", "没有该", 1);
        en = en.replace(&format!(" {id}"), "");
        en = en.replace("no run", "no such run").replace("no call", "no such call");
    }
    BilingualText { zh, en }
}

/// Digits alone are amounts, or numbers that people know.
fn stands_alone(words: &[&str], at: usize) -> bool {
    let Some((before, [word, after @ ..])) = words.split_at_checked(at) else { return false };
    let neighbours =
        [before.iter().rfind(|one| **one != " "), after.iter().find(|one| **one != " ")];
    word.contains(|c: char| c.is_ascii_alphabetic())
        && !neighbours.into_iter().flatten().any(|one| one.starts_with(is_in_word))
}

/// `None` also where several entries share the id, because a wrong name is worse than an id.
fn name(directory: &Directory, id: &str) -> Option<BilingualText> {
    let quoted =
        |zh: &str, en: &str| BilingualText { zh: format!("“{zh}”"), en: format!("“{en}”") };
    let same = |name: &str| quoted(name, name);
    let sound = directory.audio.get(id).map(|one| {
        let excerpt = || one.text.chars().take(EXCERPT_CHARS_MAX).collect::<String>();
        same(&directory.sound_name(&one.id).unwrap_or_else(excerpt))
    });
    let names = [
        directory.sites.get(id).map(|one| directory.site_label(&one.id)),
        directory
            .people
            .get(id)
            .map(|one| BilingualText { zh: one.name.clone(), en: one.name.clone() }),
        directory.plans.get(id).map(|one| quoted(&one.name_zh, &one.name_en)),
        directory.rosters.get(id).map(|one| same(&directory.roster_name(&one.id))),
        directory.cameras.get(id).map(|one| same(&one.name)),
        directory.station(id).map(|one| same(&one.name)),
        directory.unit(id).map(|one| same(&one.name)),
        sound,
    ];
    let mut found = names.into_iter().flatten();
    found.next().filter(|_| found.next().is_none())
}

#[cfg(test)]
mod tests {
    use weir_model::directory::read;

    use super::*;

    const BASIN: &str = r#"
site = [{ id = "R3", name_zh = "三号库", prefix = "5", class = "reservoir", nodes = [] }]
person = [{ id = "officer", name = "李青松" }, { id = "wu", name = "吴敏" }]
roster = [
  { id = "R3.heads", members = [{ person = "officer" }, { person = "wu" }] },
  { id = "wu", members = [{ person = "wu" }] },
]
"#;

    fn shown(text: &str) -> String {
        with_names(&read(BASIN).unwrap(), &BilingualText::read(text)).to_string()
    }

    #[test]
    fn a_refusal_names_people_sites_and_rosters() {
        assert_eq!(
            shown("officer 不管辖 R3 / officer is no officer at R3."),
            "李青松 不管辖 三号库 / 李青松 is no officer at 三号库."
        );
        assert_eq!(
            shown("呼叫 R3.heads / call R3.heads"),
            "呼叫 “李青松、吴敏” / call “李青松、吴敏”"
        );
        let id = RecordId([0xa7; 16]);
        assert_eq!(shown(&format!("没有通话 {id} / no call {id}")), "没有该通话 / no such call");
    }

    #[test]
    fn commands_quoted_input_and_doubtful_ids_stay() {
        for text in [
            "请执行 weir drain R3 / run weir drain R3",
            "不认识“R3” / “R3” is unknown",
            "三号库（R3）失联 / 三号库 (R3) is lost",
            "呼叫 wu / call wu",
        ] {
            assert_eq!(shown(text), text);
        }
    }
}
