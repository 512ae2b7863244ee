// The one list of the features' pages. Their addresses, their keys in the navigation and their
// loading follow from it. A page takes the whole desk, and its code is loaded when it is opened.

import type { Component } from 'svelte';
import type { IconName } from './parts/Icon.svelte';
import { session } from './state/session.svelte';
import { t, translator } from './words/i18n.svelte';

export type PageRoute =
  | { at: 'talk'; part: string; call: string | null }
  | { at: 'water'; station: string | null }
  | { at: 'water-intake' }
  /** An order is named by its id or its number. */
  | { at: 'orders'; order: string | null }
  | { at: 'response' }
  | { at: 'messages' | 'faxes'; id: string | null }
  /** Without a query, the last search of this tab. */
  | { at: 'search'; query: string | null }
  | { at: 'incidents'; incident: string | null }
  | { at: 'duty'; part: string }
  | { at: 'admin'; section: string };

type At = PageRoute['at'];
type RouteAt<A extends At> = Extract<PageRoute, { at: A }>;
type View<A extends At> = Component<{ route: RouteAt<A> }>;

interface Page<A extends At = At, V = View<A>> {
  /** The words with which its addresses begin. The first one names the page. */
  at: [A, ...A[]];
  /** Where its key in the navigation leads. */
  href: string;
  icon: IconName;
  words: (key: 'title' | 'notLoaded') => string;
  /** Reads the address `#/at/one/two`, or returns `null` if the page has no such address. */
  route: (at: A, one: string | null, two: string | null) => RouteAt<A> | null;
  load: () => Promise<{ default: V }>;
  /** Whether the navigation shows it. Without this, everybody sees it. */
  isOffered?: () => boolean;
}

/** Checks a page against its own routes, which are the only ones that `pageAt` leads to it. */
function page<A extends At>(one: Page<A, NoInfer<View<A>> | Component<Record<string, never>>>) {
  return one as unknown as Page;
}

/** In the order of the navigation. */
export const PAGES: Page[] = [
  page({
    at: ['talk'], href: '#/talk/groups', icon: 'mast',
    words: (key) => t(`talk.${key}`),
    route: (at, part, call) => ({ at, part: part ?? 'groups', call }),
    load: () => import('./talk/Workspace.svelte'),
  }),
  page({
    at: ['water', 'water-intake'], href: '#/water', icon: 'water',
    words: translator({
      title: ['水情', 'Water'],
      notLoaded: ['水情页面未能载入', 'The water view could not be loaded'],
    }),
    route: (at, station) => (at === 'water' ? { at, station } : { at }),
    load: () => import('./water/Workspace.svelte'),
  }),
  page({
    at: ['orders'], href: '#/orders', icon: 'list',
    words: translator({
      title: ['调度令', 'Orders'],
      notLoaded: ['调度令页面未能载入', 'The orders view could not be loaded'],
    }),
    route: (at, order) => ({ at, order }),
    load: () => import('./orders/Workspace.svelte'),
  }),
  page({
    at: ['response'], href: '#/response', icon: 'wave',
    words: translator({
      title: ['应急响应', 'Response'],
      notLoaded: ['应急响应页面未能载入', 'The response view could not be loaded'],
    }),
    route: (at) => ({ at }),
    load: () => import('./response/ResponsePage.svelte'),
  }),
  page({
    at: ['messages', 'faxes'], href: '#/messages', icon: 'mail',
    words: translator({
      title: ['消息传真', 'Messages & fax'],
      notLoaded: ['消息传真页面未能载入', 'The messages and fax view could not be loaded'],
    }),
    route: (at, id) => ({ at, id }),
    load: () => import('./messages/Workspace.svelte'),
  }),
  page({
    at: ['search', 'incidents'], href: '#/search', icon: 'search',
    words: translator({
      title: ['查询', 'Search'],
      notLoaded: ['查询页面未能载入', 'The search view could not be loaded'],
    }),
    // A search has a query in place of a path, so `parse` reads it.
    route: (at, incident) => (at === 'incidents' ? { at, incident } : null),
    load: () => import('./search/Workspace.svelte'),
  }),
  page({
    at: ['duty'], href: '#/duty/schedule', icon: 'clock',
    words: translator({
      title: ['值班', 'Duty'],
      notLoaded: ['值班页面未能载入', 'The duty view could not be loaded'],
    }),
    route: (at, part) => ({ at, part: part ?? 'schedule' }),
    load: () => import('./duty/Workspace.svelte'),
  }),
  page({
    at: ['admin'], href: '#/admin/person', icon: 'gear',
    words: translator({
      title: ['管理', 'Administration'],
      notLoaded: ['管理页面未能载入', 'The administration could not be loaded'],
    }),
    route: (at, section) => ({ at, section: section ?? 'person' }),
    load: () => import('./admin/Workspace.svelte'),
    isOffered: () => (
      session.holdsEverywhere('commander', 'admin', 'system_admin', 'security_admin', 'auditor')
    ),
  }),
];

export function pageAt(at: string | undefined): Page | undefined {
  return PAGES.find((one) => one.at.includes(at as At));
}

export function pageRoute(at?: string, one?: string, two?: string): PageRoute | null {
  return pageAt(at)?.route(at as At, one || null, two || null) ?? null;
}
