// The node words its problems for a directory file; here they are worded for forms.

import { prefs } from '../state/prefs.svelte';
import { directory } from './directory.svelte';
import { nameOf, title, type Edit, type EntryProblem, type Schema } from './schema';
import { w } from './words';

/** A path such as `teams.0.officers.0` in the titles of the form, and the field it leads to. */
function fieldAt({ section, path }: EntryProblem): [string, Schema | undefined] {
  let schema = directory.schemas[section];
  let words = '';
  for (const key of path.split('.').filter(Boolean)) {
    const isItem = schema?.items !== undefined && /^\d+$/.test(key);
    const field = schema?.properties?.[key];
    words += isItem ? ` ${Number(key) + 1}` : `${words && ' › '}${title(field) || key}`;
    schema = isItem ? schema?.items : field ?? schema?.additionalProperties;
  }
  return [words, schema];
}

function entryName(section: string, id: string, name = directory.named([section], id)): string {
  return `${title(directory.schemas[section]) || section} ${name ? `${name} (${id})` : id}`;
}

/** For a problem that is shown away from its field. */
export function problemText(problem: EntryProblem, edits: Edit[]): string {
  const [field, schema] = fieldAt(problem);
  const entry = entryName(problem.section, problem.id);
  const words = problem.en.split(/[\s;,"`]+/);
  const removed = problem.code === 'unknown-reference' && edits.find(({ section, id, after }) => (
    after === null && words.includes(id) && (schema?.['x-ref']?.includes(section) ?? true)
  ));
  if (!removed) return `${entry}${field && ` · ${field}`}: ${problem[prefs.lang]}`;
  const name = entryName(removed.section, removed.id, nameOf(removed.before));
  return w('stillUsed', { removed: name, entry, field });
}
