// Entries of the directory, and the node's schemas of them, for lists, forms and drafts.

import type { Schemas } from '../contract';
import { prefs } from '../state/prefs.svelte';
import { w } from './words';

export type Value = string | number | boolean | Value[] | Fields | undefined;
export interface Fields { [key: string]: Value }

/** An answer whose open objects are entries. The API's description leaves their values unknown. */
export type WithFields<T> = T extends object
  ? string extends keyof T ? Fields : { [K in keyof T]: WithFields<T[K]> }
  : T;

export interface Schema {
  type: 'object' | 'array' | 'string' | 'integer' | 'boolean';
  title?: string;
  'x-title-zh'?: string;
  description?: string;
  'x-description-zh'?: string;
  properties?: Record<string, Schema>;
  additionalProperties?: Schema;
  required?: string[];
  items?: Schema;
  enum?: string[];
  'x-enum-zh'?: string[];
  'x-enum-en'?: string[];
  default?: Value;
  examples?: string[];
  /** Sections whose ids are offered. */
  'x-ref'?: string[];
  /** The word `all` may stand for the list. */
  'x-all'?: boolean;
  'x-long'?: boolean;
  'x-upload'?: boolean;
  /** The key belongs to tables of these kinds only. */
  'x-kinds'?: string[];
  /** In a section, the key that names an entry. */
  'x-id'?: string;
  /** In a section, the keys that its list shows. */
  'x-columns'?: string[];
}

export type Edit = WithFields<Schemas['EntryEdit']>;

export type EntryProblem = Schemas['DraftProblem'];

/** A name for an id of one of these sections, if one is known. */
export type Namer = (sections: string[], id: string) => string | undefined;

const isChinese = () => prefs.lang === 'zh';
export const title = (of: Schema | undefined) => of?.[isChinese() ? 'x-title-zh' : 'title'] ?? '';
export const hint = (of: Schema) => (isChinese() ? of['x-description-zh'] : of.description);
export const fieldsOf = (value: Value): Fields => (
  typeof value === 'object' && !Array.isArray(value) ? value : {}
);

export function wordOf(schema: Schema, word: string): string {
  const words = isChinese() ? schema['x-enum-zh'] : schema['x-enum-en'];
  return words?.[schema.enum?.indexOf(word) ?? -1] ?? word;
}

export function nameOf(fields: Fields | null | undefined): string {
  const name = fields?.['name'] ?? (isChinese() ? undefined : fields?.['name_en']);
  return String(name ?? fields?.['name_zh'] ?? '');
}

/** The keys that a table with these fields has. */
export function keysOf(schema: Schema, fields: Fields): [string, Schema][] {
  const belongs = (of: Schema) => of['x-kinds']?.includes(String(fields['kind'])) ?? true;
  return Object.entries(schema.properties ?? {}).filter(([, of]) => belongs(of));
}

/** By a path such as `contacts.mobile`. */
export function at(schema: Schema, fields: Fields, path: string): [Schema | undefined, Value] {
  return path.split('.').reduce<[Schema | undefined, Value]>(
    ([of, value], key) => [of?.properties?.[key], fieldsOf(value)[key]], [schema, fields],
  );
}

/** A value in words, on one line. */
export function told(schema: Schema | undefined, value: Value, named: Namer): string {
  if (value === undefined) return '';
  if (value === false) return schema?.default === true ? w('no') : '';
  if (value === true) return w('yes');
  if (Array.isArray(value)) {
    const between = schema?.items?.type === 'object' ? '; ' : ', ';
    return value.map((one) => told(schema?.items, one, named)).join(between);
  }
  if (typeof value === 'object') {
    const keys = new Set([...Object.keys(schema?.properties ?? {}), ...Object.keys(value)]);
    return [...keys].filter((key) => value[key] !== undefined).map((key) => {
      const of = schema?.properties?.[key];
      const text = told(of ?? schema?.additionalProperties, value[key], named);
      if (value[key] === true) return title(of);
      if (value[key] === false) return text && `${title(of)} ${text}`;
      return of?.type === 'integer' || !of ? `${title(of) || key} ${text}` : text;
    }).filter((text) => text !== '').join(' · ');
  }
  if (schema?.['x-all'] && value === 'all') return w('all');
  const name = schema?.['x-ref'] && named(schema['x-ref'], String(value));
  return name ? `${name} (${value})` : schema ? wordOf(schema, String(value)) : String(value);
}

/** Without what was left empty, and without keys of another kind of step. */
export function tidied(schema: Schema, value: Value): Value {
  if (typeof value === 'string') return value.trim() || undefined;
  if (Array.isArray(value)) {
    const items = value.map((one) => tidied(schema.items ?? schema, one));
    return items.filter((one) => one !== undefined);
  }
  if (typeof value !== 'object') return value;
  const rest = schema.additionalProperties;
  const keys = rest ? Object.keys(value).map((key) => [key, rest] as const) : keysOf(schema, value);
  const pairs = keys.map(([key, of]) => {
    const isNeeded = of.type === 'array' && schema.required?.includes(key);
    return [key, tidied(of, value[key]) ?? (isNeeded ? [] : undefined)] as const;
  }).filter(([, one]) => one !== undefined);
  return pairs.length > 0 ? Object.fromEntries(pairs) : undefined;
}

/** Each different list of sections that a form of this schema offers ids of. */
export function references(schema: Schema | undefined): string[] {
  if (schema === undefined) return [];
  const { items, additionalProperties, properties = {} } = schema;
  const inner = [items, additionalProperties, ...Object.values(properties)];
  const own = schema['x-ref'] ? [schema['x-ref'].join('-')] : [];
  return [...new Set([...own, ...inner.flatMap(references)])];
}
