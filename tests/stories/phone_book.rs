//! Three books as bureaus keep them, with invented people, come in as their keepers mean them.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rust_xlsxwriter::{Format, Workbook};
use weir_model::directory::{Directory, EntryProblem, Lang, read};
use weir_phonebook::{
    Answers, Import, Listing, ReadError, Sheet, export_csv, export_workbook, import, read_text,
    read_workbook,
};

/// Merged cells left blanks, and numbers lost their zero or their digits.
const FROM_EXCEL: &str = "青峰水库管理处防汛通讯录（2026年）,,,,,\r
序号,单位,姓名,职务,手机,办公电话\r
1,青峰水库管理处,李青松,主任,19900000115,8715550115\r
2,,高燕飞,值班员,199 0000 0116,0871-5550116\r
3,,欧阳 建国,闸门工,1.99E+10,\r
4,上湾村,江满仓,村支书，网格长,19900000125/19900000126,\r
5,,江 春,村主任,1990000012,5550127\r
\r
注：手机24小时开机；主汛期5月1日—9月30日。,,,,,\r
";
const FROM_EXCEL_MEANS: [&str; 5] = [
    "li.qingsong|李青松|青峰水库管理处|主任|19900000115|08715550115",
    "gao.yanfei|高燕飞|青峰水库管理处|值班员|19900000116|08715550116",
    "ouyang.jianguo|欧阳建国|青峰水库管理处|闸门工||",
    "jiang.mancang|江满仓|上湾村|村支书，网格长|19900000125 19900000126|",
    "jiang.chun|江春|上湾村|村主任||5550127",
];
/// Headings between the rows name the unit.
const WITH_TABS: &str = "防汛责任人名单\t\t\t
职务\t姓名\t联系方式\t
一、县级\t\t\t
县级联络员\t贺明\t手机：19900000131 办：0871-5550131\t
二、村级（下游三村）\t\t\t
中湾村主任\t江春生\t19900000126 \t
下湾村主任\t胡秀英(女)\t'19900000127\t
下湾村广播员\t胡秀英\t19900000127\t
上湾村主任\t空缺\t\t
救援队\t买买提·阿不都\t86-19900000128\t
合计：5人\t\t\t
";

/// A heading over two rows, merged cells, numbers as numbers, and a second sheet.
fn workbook() -> Vec<Sheet> {
    let bureau = "单位,姓　名,职务,联系电话,,备注\n,,,手机,办公,\n防汛办公室,方　敏,主任,19900000110,8715550110,总值班
,唐悦,副主任,+86 199-0000-0106,0871-5550106转8012,\n,值班室,,,0871-5550100、5550101,24小时
水文站,崔洁,站长,１９９０００００１３２,（0871）5550132,\n水文站,方敏,观测员,19900000133,,与防办方敏同名";
    let towns = "姓名,单位,电话\n龙建军,龙潭镇,19900000133\n白雪梅,白石镇,I990OOOO134\n唐悦,市水务局,19900000106";
    let mut book = Workbook::new();
    for (name, top, text) in [("市局", 1, bureau), ("乡镇", 0, towns)] {
        let sheet = book.add_worksheet().set_name(name).unwrap();
        if top > 0 {
            sheet.merge_range(0, 0, 0, 5, "云石市水务局防汛值班通讯录", &Format::new()).unwrap();
        }
        for (row, line) in (top..).zip(text.lines()) {
            for (column, cell) in (0..).zip(line.split(',')) {
                match cell.parse::<f64>() {
                    Ok(number) => sheet.write_number(row, column, number).unwrap(),
                    Err(_) => sheet.write_string(row, column, cell).unwrap(),
                };
            }
        }
    }
    read_workbook(&book.save_to_buffer().unwrap()).unwrap()
}

fn answers(pairs: &[(&str, &str)]) -> Answers {
    pairs.iter().map(|(key, answer)| ((*key).to_owned(), (*answer).to_owned())).collect()
}

fn first(sheets: &[Sheet], pairs: &[(&str, &str)]) -> Import {
    import(sheets, &answers(pairs), &Directory::default())
}

fn lines(import: &Import) -> Vec<String> {
    let line = |one: &Listing| {
        let lists = [&one.duties, &one.mobiles, &one.offices].map(|list| list.join(" ")).join("|");
        format!("{}|{}|{}|{lists}", one.id, one.name, one.unit)
    };
    import.people.iter().map(line).collect()
}

fn open(import: &Import) -> Vec<&str> {
    let open = import.questions.iter().filter(|one| one.answer.is_none());
    open.map(|one| one.key.as_str()).collect()
}

fn applied(directory: &Directory, import: &Import) -> Directory {
    let draft = directory.draft(&import.edits);
    assert_eq!(draft.problems, []);
    directory.apply(&draft.changes).unwrap()
}

#[test]
fn what_excel_damaged_is_repaired_and_said_or_asked() {
    let sheets = read_text(FROM_EXCEL).unwrap();
    let import = first(&sheets, &[]);
    assert_eq!(lines(&import), FROM_EXCEL_MEANS);
    assert_eq!(open(&import), ["E5", "E7"]);
    assert_eq!(import.skipped[0].rows, [1, 2, 8, 9]);
    assert_eq!(import.remarks.iter().map(|one| &one.place).collect::<Vec<_>>(), ["F3", "F7"]);
    let answered = first(&sheets, &[("E5", "199 0000 0117"), ("E7", "199")]);
    assert_eq!(
        (answered.people[2].mobiles.concat(), open(&answered)),
        ("19900000117".into(), vec!["E7"])
    );
}

#[test]
fn a_workbook_keeps_namesakes_apart_and_one_person_together() {
    let import = first(&workbook(), &[]);
    let meant = [
        "fang.min|方敏|防汛办公室|主任|19900000110|08715550110",
        "tang.yue|唐悦|防汛办公室|副主任|19900000106|08715550106x8012",
        "zhibanshi|值班室|防汛办公室|||08715550100 5550101",
        "cui.jie|崔洁|水文站|站长|19900000132|08715550132",
        "fang.min2|方敏|水文站|观测员|19900000133|",
        "long.jianjun|龙建军|龙潭镇||19900000133|",
        "bai.xuemei|白雪梅|白石镇|||",
    ];
    assert_eq!(lines(&import), meant);
    assert_eq!(open(&import), ["乡镇!C3", "市局!B6/room", "乡镇!A2/19900000133"]);
    assert_eq!(import.questions[0].suggestion.as_deref(), Some("19900000134"));
    assert_eq!((import.people[2].room, import.people[0].note.as_str()), (true, "总值班"));
}

#[test]
fn headings_between_the_rows_name_the_unit() {
    let import = first(&read_text(WITH_TABS).unwrap(), &[]);
    let meant = [
        "he.ming|贺明|县级|县级联络员|19900000131|08715550131",
        "jiang.chunsheng|江春生|村级（下游三村）|中湾村主任|19900000126|",
        "hu.xiuying|胡秀英|村级（下游三村）|下湾村主任 下湾村广播员|19900000127|",
        "maimaiti.abudou|买买提·阿不都|村级（下游三村）|救援队|19900000128|",
    ];
    assert_eq!((lines(&import), open(&import)), (meant.map(String::from).to_vec(), vec![]));
    assert_eq!(import.skipped[0].rows, [1, 2, 3, 5, 9, 11]);
}

#[test]
fn a_second_import_and_an_export_that_comes_back_change_nothing() {
    let odd = "[[person]]\nid = \"a\"\nname = \"=1+1 (甲)\"\nduties = [\"@a；b\"]\n\
               contacts = { mobile = \"+8619900000900\", offices = [\"+442079460000\", \"8012\"] }";
    let mut directory = read(odd).unwrap();
    let books = [read_text(FROM_EXCEL).unwrap(), workbook(), read_text(WITH_TABS).unwrap()];
    for sheets in &books {
        directory =
            applied(&directory, &import(sheets, &answers(&[("E5", "19900000117")]), &directory));
    }
    assert_eq!(directory.people.len(), 1 + 5 + 7 + 4);
    let csv = String::from_utf8(export_csv(&directory, Lang::En).unwrap()).unwrap();
    assert!(csv.contains(",'=1+1 (甲),'@a；b,'+86 199 0000 0900,"), "{csv}");
    assert!(csv.contains("+44 2079460000"), "{csv}");
    let exported = read_workbook(&export_workbook(&directory, Lang::ZhCn).unwrap()).unwrap();
    for sheets in
        books.iter().chain([&exported, &read_text(csv.trim_start_matches('\u{feff}')).unwrap()])
    {
        assert_eq!(import(sheets, &Answers::new(), &directory).edits, []);
    }
}

#[test]
fn a_new_number_reaches_the_same_person_and_a_doubtful_namesake_is_asked_about() {
    let directory = applied(&Directory::default(), &first(&read_text(FROM_EXCEL).unwrap(), &[]));
    let later = read_text("姓名;单位;手机\n江满仓;上湾村;19900000999\n高燕飞;县水利局;19900000998")
        .unwrap();
    let asked = import(&later, &Answers::new(), &directory);
    assert_eq!((open(&asked), asked.people[1].id.as_str()), (vec!["A3/person"], "gao.yanfei2"));
    let after =
        applied(&directory, &import(&later, &answers(&[("A3/person", "gao.yanfei")]), &directory));
    let numbers = |id: &str| {
        after.callable(&after.people[id]).iter().map(|one| format!("{one:?}")).collect::<String>()
    };
    assert_eq!(
        (after.people.len(), numbers("jiang.mancang")),
        (5, r#"Phone("19900000999")"#.into())
    );
    assert_eq!(numbers("gao.yanfei"), r#"Phone("19900000998")Phone("08715550116")"#);
}

#[test]
fn columns_with_unknown_headings_are_asked_about_and_never_guessed() {
    let renamed =
        FROM_EXCEL.replace("序号,单位,姓名,职务,手机,办公电话", "号,所在,称呼,干什么,随身,桌上");
    let sheets = read_text(&renamed).unwrap();
    let import = first(&sheets, &[]);
    assert_eq!((open(&import), import.edits.len()), (vec!["A2", "B2", "C2", "D2", "E2", "F2"], 0));
    let said = [
        ("A2", "skip"),
        ("B2", "unit"),
        ("C2", "name"),
        ("D2", "duty"),
        ("E2", "mobile"),
        ("F2", "office"),
    ];
    assert_eq!(lines(&first(&sheets, &said)), FROM_EXCEL_MEANS);
}

#[test]
fn tables_side_by_side_keep_their_numbers_and_two_names_in_a_cell_are_asked_about() {
    let text = "单位,职务,姓名,电话,职务,姓名,电话\n甲村,主任,王一,19900000001,会计,曾二,19900000002\n,,张三 李四,19900000003";
    let import = first(&read_text(text).unwrap(), &[]);
    let meant = ["wang.yi|王一|甲村|主任|19900000001|", "zeng.er|曾二|甲村|会计|19900000002|"];
    assert_eq!((lines(&import), open(&import)), (meant.map(String::from).to_vec(), vec!["C3"]));
}

#[test]
fn messages_follow_a_new_mobile_unless_they_have_a_number_of_their_own() {
    let book = |mobile: &str| read_text(&format!("单位,姓名,手机\n甲村,王一,{mobile}")).unwrap();
    for (sms, right) in [("+8619900000001", "19900000002"), ("19900000009", "19900000009")] {
        let mut directory = applied(&Directory::default(), &first(&book("19900000001"), &[]));
        directory.people.get_mut("wang.yi").unwrap().contacts.sms = Some(sms.into());
        let changed = import(&book("19900000002"), &answers(&[]), &directory);
        let directory = applied(&directory, &changed);
        assert_eq!(directory.people["wang.yi"].contacts.sms.as_deref(), Some(right));
    }
}

#[test]
fn nobody_gets_the_unit_of_somebody_else() {
    let units = |text: &str, said: &[(&str, &str)]| {
        let import = first(&read_text(text).unwrap(), said);
        import.people.iter().map(|one| format!("{}:{}", one.name, one.unit)).collect::<Vec<_>>()
    };
    let lines =
        "姓名,电话\n办公室\n王一,19900000001\n龙潭镇（值班电话 0871-5550100）\n王二,19900000002";
    assert_eq!(units(lines, &[]), ["王一:", "王二:龙潭镇"]);
    assert_eq!(units(lines, &[("A2/line", "unit")]), ["王一:办公室", "王二:龙潭镇"]);
    let beside = "单位,姓名,单位,姓名\n甲,王一,乙,王二\n,王三,,王四";
    assert_eq!(units(beside, &[]), ["王一:甲", "王二:乙", "王三:甲", "王四:乙"]);
    let nested = "乡镇,村,姓名,职务\n甲镇,上村,王一,\n,办公室,王二,负责人\n乙镇,,王三,";
    assert_eq!(units(nested, &[]), ["王一:甲镇 上村", "王二:甲镇 办公室", "王三:乙镇"]);
}

#[test]
fn a_copied_or_overwritten_row_of_an_export_takes_nobody_s_place() {
    let directory = applied(&Directory::default(), &first(&read_text(FROM_EXCEL).unwrap(), &[]));
    let text = "姓名,手机,账号\n王一,19900000001,li.qingsong\n李青松,,li.qingsong\n\
                王二,19900000002,gao.yanfei\n江满昌,19900000125,jiang.mancang";
    let import = import(&read_text(text).unwrap(), &Answers::new(), &directory);
    let ids: Vec<_> = import.people.iter().map(|one| one.id.as_str()).collect();
    assert_eq!(ids, ["wang.yi", "li.qingsong", "wang.er", "jiang.mancang"]);
    assert_eq!(open(&import), ["A4/id"]);
}

#[test]
fn nobody_gets_the_number_of_the_person_beside_them_and_a_total_is_nobody() {
    let book = |heading: &str| {
        let rows = "水务局,王一,19900000101,李二,19900000102\n合计,,19900000101,,19900000102";
        first(&read_text(&format!("单位,负责人,电话,{heading},电话\n{rows}")).unwrap(), &[])
    };
    let (wang, li) = ("wang.yi|王一|水务局||19900000101|", "li.er|李二|水务局||19900000102|");
    for heading in ["联络员", "技术责任人", "备用联系人"] {
        assert_eq!(lines(&book(heading)), [wang, li], "{heading}");
    }
    let with_own = "单位,电话,负责人,电话,联络员,电话\n水务局,,王一,19900000101,李二,19900000102";
    assert_eq!(lines(&first(&read_text(with_own).unwrap(), &[])), [wang, li]);
    let unknown = book("B角");
    assert_eq!((lines(&unknown), open(&unknown)), (vec![wang.to_owned()], vec!["D1", "E1"]));
}

#[test]
fn numbers_are_read_as_people_write_them() {
    for (cell, meant) in [
        ("19900000001 19900000002", "19900000001 19900000002"),
        ("199 0000 0001 0871 555 0106", "19900000001 08715550106"),
        ("0871-5550106-8012", "08715550106x8012"),
        ("010 5555 0106 ext. 12", "01055550106x12"),
        ("5550106(办) 19900000001（手机）传真：5550107", "19900000001 5550106"),
        ("1.9900000115E+10", "19900000115"),
        ("19900000115.0", "19900000115"),
        ("19,900,000,115", "19900000115"),
        ("0086 871 5550106", "08715550106"),
        ("+44 20 7946 0000", "+442079460000"),
        ("—", ""),
        ("199****0115", "?"),
        ("0871-5550100/01", "08715550100 ?"),
        ("110", "?"),
    ] {
        let import = first(&read_text(&format!("姓名\t电话\n王一\t{cell}")).unwrap(), &[]);
        let Listing { mobiles, offices, .. } = import.people[0].clone();
        let asked = import.questions.iter().map(|_| "?".to_owned());
        let all: Vec<_> = mobiles.into_iter().chain(offices).chain(asked).collect();
        assert_eq!(all.join(" "), meant, "{cell}");
    }
}

#[test]
fn what_is_no_table_or_too_large_is_refused_by_name() {
    assert_eq!(read_text("<html><table>"), Err(ReadError::Markup));
    assert_eq!(read_text(&"甲,1\n".repeat(20_001)), Err(ReadError::TooLarge));
    assert_eq!(read_workbook(b"PK\x03\x04 and no more"), Err(ReadError::Damaged));
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 200, rng_seed: RngSeed::Fixed(23), ..ProptestConfig::default()
    })]

    #[test]
    fn the_order_of_columns_means_nothing(order in Just([0, 1, 2, 3, 4, 5]).prop_shuffle()) {
        let mut sheets = read_text(FROM_EXCEL).unwrap();
        for row in &mut sheets[0].rows {
            let cell = |at: usize| row.get(at).cloned().unwrap_or_default();
            *row = order.map(cell).to_vec();
        }
        prop_assert_eq!(lines(&first(&sheets, &[])), FROM_EXCEL_MEANS);
    }

    #[test]
    fn whatever_stands_in_cells_brings_only_numbers_that_the_directory_takes(
        text in "([0-9]{1,11}|[ ,,\n\"()+x#e.、/-]|姓名|手机|办|转|王|室|一、|é){0,60}"
    ) {
        let import = first(&read_text(&format!("姓名,电话,办公\n{text}")).unwrap(), &[]);
        let problems = Directory::default().draft(&import.edits).problems;
        let is_bad = |one: &&EntryProblem| {
            one.path == "id" || one.fault.what_en.contains("telephone")
        };
        let bad = problems.iter().find(is_bad);
        prop_assert_eq!(bad, None);
    }
}

#[test]
fn a_newcomer_does_not_get_the_id_of_a_removed_person_whose_name_sounds_alike() {
    let before = read("[[person]]\nid = 'wang.li'\nname = '王丽'").unwrap();
    let mut directory = Directory::default();
    directory.set_former(&Vec::from_iter(before.records()));
    for (name, id) in [("王立", "wang.li2"), ("王丽", "wang.li")] {
        let sheets = read_text(&format!("姓名,手机\n{name},19900000115")).unwrap();
        assert_eq!(import(&sheets, &Answers::new(), &directory).people[0].id, id);
    }
}
