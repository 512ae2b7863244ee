// Finds rows of a list by what people type: several words, in any order and width, and Chinese
// names also by the initials of their pinyin ("lgd" finds 林国栋).

const PINYIN = new Intl.Collator('zh-u-co-pinyin');
/** The first character of each letter in the collation. */
const FIRSTS = [...'吖八嚓咑妸发旮哈丌咔垃呣拏喔妑七呥仨他屲夕丫帀'];
const LETTERS = 'abcdefghjklmnopqrstwxyz';
/** Surnames that are read otherwise than the same character in a word. */
const SURNAMES: Record<string, string> = {
  曾: 'z', 单: 's', 解: 'x', 仇: 'q', 区: 'o', 查: 'z', 翟: 'z', 沈: 's',
};

const letters = new Map<string, string>();

function initial(character: string): string {
  let letter = letters.get(character);
  if (letter === undefined) {
    const passed = FIRSTS.filter((first) => PINYIN.compare(first, character) <= 0);
    letter = LETTERS[passed.length - 1] ?? character;
    letters.set(character, letter);
  }
  return letter;
}

function initials(name: string): string {
  const plain = name.replace(/[\u4e00-\u9fff]/g, initial).toLowerCase();
  const surname = SURNAMES[name.charAt(0)];
  return surname === undefined ? plain : `${plain} ${surname}${plain.slice(1)}`;
}

type Matcher = (name: string, ...others: (string | null | undefined)[]) => boolean;

/** Tells whether a row with this Chinese name and these other texts is found by `typed`. */
export function matcher(typed: string): Matcher {
  const words = typed.normalize('NFKC').toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return () => true;
  return (name, ...others) => {
    const text = [name, ...others].join(' ').normalize('NFKC').toLowerCase();
    return words.every((word) => text.includes(word) || initials(name).includes(word));
  };
}
