// Requests that carry a link's token or a console's session.

import { within } from './obstacle';

export interface Access {
  /** What stands before each path, such as `/g/{site}/field/`. */
  base: string;
  /** Empty in the console, whose session is a cookie. */
  token: string;
  headers?: Record<string, string>;
}

export interface Asked {
  method?: string;
  type?: string;
  body?: BodyInit;
  timeoutMs: number;
  /** The request goes out although the page closes. */
  keepalive?: boolean;
  /** The request is given up when this settles. */
  until?: Promise<void>;
}

export interface Answer {
  /** 0: there was no answer. */
  status: number;
  text: string;
}

export const asJson = (value: unknown) => ({
  type: 'application/json',
  body: JSON.stringify(value),
});

/** What `read` makes of the answer, or `null` without one. Never throws. */
export function exchange<T>(
  access: Access, path: string, asked: Asked, read: (response: Response) => Promise<T>,
): Promise<T | null> {
  const headers = { ...access.headers };
  if (access.token) headers.authorization = `Bearer ${access.token}`;
  if (asked.type) headers['content-type'] = asked.type;
  const control = typeof AbortController === 'undefined' ? null : new AbortController();
  const answered = new Promise<T>((resolve, reject) => {
    const { method, body, keepalive, until } = asked;
    void until?.then(reject);
    // The sign-in page of a Wi-Fi must not pass for the site's answer.
    const init = { cache: 'no-store', redirect: 'error', signal: control?.signal } as const;
    fetch(access.base + path, { method, body, headers, keepalive, ...init })
      .then(read)
      .then(resolve, reject);
  });
  return within(asked.timeoutMs, 'offline', answered).catch(() => {
    control?.abort();
    return null;
  });
}

/** Never throws. */
export async function request(access: Access, path: string, asked: Asked): Promise<Answer> {
  const read = async (answer: Response) => ({ status: answer.status, text: await answer.text() });
  return (await exchange(access, path, asked, read)) ?? { status: 0, text: '' };
}

export function parsed<T>({ status, text }: Answer): T | null {
  try {
    return status === 200 || status === 201 ? (JSON.parse(text) as T) : null;
  } catch {
    return null;
  }
}
