// What the directory's entries are called, as the draft would leave them. A section is read from
// the node when one of its names is first needed.

import { prefs } from '../state/prefs.svelte';
import { directory } from './directory.svelte';
import { labelOf, toldApart, type Choice } from './fields/choices';
import { w } from './fields/words';
import { at, fieldsOf, itemsOf, nameOf, SPEAKERS, told } from './schema';
import type { Edit, Fields, Namer, Schema } from './schema';

/** An entry without a name goes by so many characters of its content. */
const EXCERPT_MAX = 24;
const DETAILS = ['unit', 'duties', 'contacts.mobile', 'site', 'kind', 'class', 'level'];
const NUMBERS = ['contacts.extension', 'number'];
/** A row that begins with one of these keys, or with a kind, goes by that alone. */
const LEADS = ['person', 'extension'];

const known = $derived({
  lang: prefs.lang,
  version: directory.version,
  entries: new Map(Object.keys(directory.schemas).map((one) => [one, directory.entries(one)])),
  /** Filled on demand, and dropped whenever anything above changes. */
  indexes: new Map<string, Map<string, Choice>>(),
});

const sourceOf = (section: string) => (section === SPEAKERS ? 'zone' : section);
export const isLoading = (sections: string[]) => (
  sections.map(sourceOf).some((one) => one in directory.schemas && !directory.isLoaded(one))
);

function indexOf(section: string): Map<string, Choice> {
  let index = known.indexes.get(section);
  if (index) return index;
  const entries = known.entries.get(sourceOf(section));
  // The page and the form load their sections too, and say when that fails.
  const load = () => void directory.load([sourceOf(section)], directory.version).catch(() => {});
  if (entries) queueMicrotask(load);
  const choices = section === SPEAKERS ? speakers(entries ?? []) : described(entries ?? []);
  index = new Map(toldApart(choices).map((choice) => [choice.value, choice]));
  known.indexes.set(section, index);
  return index;
}

function speakers(zones: Edit[]): Choice[] {
  return zones.flatMap(({ id, after }) => itemsOf(after?.['speakers']).map((speaker) => {
    const value = String(fieldsOf(speaker)['extension']);
    return { value, name: `${value} ${named(['zone'], id)}`, details: [] };
  }));
}

function described(entries: Edit[]): Choice[] {
  const fieldsById = new Map(entries.map((one) => [one.id, one.after ?? one.before ?? {}]));
  return entries.map(({ section, id }) => {
    const fields = fieldsById.get(id) ?? {};
    const schema = directory.schemas[section] ?? { type: 'object' };
    const details = [
      nameOf(fieldsById.get(String(fields['parent']))),
      ...DETAILS.map((path) => told(...at(schema, fields, path), named).replace(/^\+86/, '')),
      ...NUMBERS.map((path) => String(at(schema, fields, path)[1] ?? '')),
      section === 'zone' ? id : '',
    ];
    const name = ownName(section, id, fields);
    return { value: id, name, details: details.filter((one) => !name.includes(one)) };
  });
}

function contentOf(section: string, fields: Fields): string {
  if (section === 'calendar') {
    const hours = directory.schemas[section]?.properties?.['hours'];
    return told(hours, fields['hours'], named);
  }
  if (section !== 'roster') return String(fields['text'] ?? '');
  const people = itemsOf(fields['members']).map((one) => String(fieldsOf(one)['person']));
  return people.flatMap((id) => named(['person'], id) ?? []).join(w('comma'));
}

function ownName(section: string, id: string, fields: Fields): string {
  const name = nameOf(fields);
  if (name) return name;
  if (fields['owner']) return `${id} ${named(['person'], String(fields['owner'])) ?? ''}`;
  const text = [...contentOf(section, fields)];
  if (text.length > EXCERPT_MAX) text.splice(EXCERPT_MAX, Infinity, '…');
  const schema = directory.schemas[section];
  return text.join('') || told(schema?.properties?.[schema['x-id'] ?? 'id'], id, named);
}

export const named: Namer = (sections, id) => {
  const choice = sections.map((section) => indexOf(section).get(id)).find(Boolean);
  return choice ? labelOf(choice) : isLoading(sections) ? '…' : undefined;
};

/** The entry may be one that the directory does not have, or has under another name. */
export function entryName({ section, id, before, after }: Edit): string {
  const name = ownName(section, id, after ?? before ?? {});
  const choice = indexOf(section).get(id);
  return choice?.name === name ? labelOf(choice) : name;
}

/** The entries of these sections, without those that the draft removes. */
export function choicesOf(sections: string[]): Choice[] {
  return sections.flatMap((section) => {
    const removals = directory.edits.filter((one) => one.section === section && one.after === null);
    const removed = new Set(removals.map(({ id }) => id));
    return [...indexOf(section).values()].filter(({ value }) => !removed.has(value));
  });
}

/** What a list shows of an entry. */
export function cellOf(schema: Schema, entry: Edit, path: string): string {
  const [of, value = of?.default] = at(schema, entry.after ?? entry.before ?? {}, path);
  if (path === 'name' && !value && schema['x-id'] === 'id') return entryName(entry);
  if (path === 'name' || path === 'name_zh') return nameOf(entry.after ?? entry.before);
  if (NUMBERS.includes(path)) return String(value ?? '');
  const keys = Object.entries(of?.items?.properties ?? {});
  const lead = keys.find(([, inner]) => !inner['x-made']);
  const isSummed = lead && path !== 'roles' && (lead[1].enum ?? LEADS.includes(lead[0]));
  if (!isSummed) return told(of, value, named);
  return itemsOf(value).map((row) => told(lead[1], fieldsOf(row)[lead[0]], named)).join(w('comma'));
}
