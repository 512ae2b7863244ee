//! The datums (基面) that levels are measured from, as people write them. Weir converts nothing:
//! the difference between two datums changes from place to place.

use super::number::narrow;

/// What people add to a datum's name without changing it.
const FILLERS: [&str; 13] = [
    "国家", "高程", "基准", "基面", "系统", "系", "零点", "年", "national", "height", "vertical",
    "datum", "china",
];

fn plain_name(datum: &str) -> String {
    let mut name: String =
        narrow(datum).to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect();
    for filler in FILLERS {
        name = name.replace(filler, "");
    }
    match name.replace("黄海", "").replace("yellowsea", "").as_str() {
        "85" | "1985" | "八五" => "1985".into(),
        "" | "56" | "1956" if !name.is_empty() => "1956".into(),
        "wusong" => "吴淞".into(),
        _ => name,
    }
}

/// Whether two names, such as `1985 国家高程基准` and `85高程`, stand for the same datum.
pub fn same_datum(one: &str, other: &str) -> bool {
    plain_name(one) == plain_name(other)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::{Change, ChangeSet, Directory, read};

    #[test]
    fn a_datum_is_the_same_however_it_is_written_and_no_other() {
        let datums: [&[&str]; 5] = [
            &["1985 国家高程基准", "１９８５", "85高程", "国家85", "1985黄海高程系"],
            &["黄海", "1956年黄海高程系", "56 黄海", "Yellow Sea datum"],
            &["吴淞", "吴淞基面", "吴淞零点", "Wusong"],
            &["冻结吴淞"],
            &["珠江基面"],
        ];
        let names = || {
            datums.iter().enumerate().flat_map(|(nth, all)| all.iter().map(move |one| (nth, one)))
        };
        for (nth, one) in names() {
            for (other_nth, other) in names() {
                assert_eq!(same_datum(one, other), nth == other_nth, "{one}, {other}");
            }
        }
    }

    fn directory(station: &str, first: &str, second: &str) -> Option<Directory> {
        let text = format!(
            "[[site]]\nid = 'R3'\nname_zh = '青峰'\nprefix = '5'\nclass = 'reservoir'\nnodes = []\n\
             [[station]]\nid = 's'\nname = '青峰'\nsite = 'R3'\n{station}\n\
             [[station.limit]]\nkind = 'warning'\nvalue = 73\nalarm = 'blue'\n{first}\n\
             [[station.limit]]\nkind = 'design'\nvalue = 76\nalarm = 'red'\n{second}\n"
        );
        read(&text).ok()
    }

    #[test]
    fn a_limit_above_another_datum_than_its_station_is_refused() {
        let (wusong, national) = ("datum = '吴淞'", "datum = '1985'");
        assert!(directory(national, "datum = '85 高程'", "").is_some());
        assert!(directory(national, "", wusong).is_none());
        assert!(directory("", wusong, "").is_some());
        assert!(directory("", wusong, national).is_none());
        assert!(directory(wusong, "element = 'flow'\ndatum = '吴淞'", "").is_none());
    }

    #[test]
    fn only_the_datum_of_a_limit_needs_the_third_level() {
        let key = |limit| {
            let records = directory("datum = '吴淞'", limit, "").unwrap();
            let changes = records.records().map(Change::Put).collect();
            ChangeSet { changes }.third_level_key()
        };
        assert_eq!([key(""), key("datum = '吴淞'")], [None, Some("limit.datum")]);
    }
}
