// Requests that carry a link's token.

import { within } from '../kit/obstacle';

export interface Access {
  /** Ends in `/g/{site}/field/`. */
  base: string;
  token: string;
}

export interface Asked {
  method?: string;
  type?: string;
  body?: BodyInit;
  timeoutMs: number;
}

export interface Answer {
  /** 0: there was no answer. */
  status: number;
  text: string;
}

export type Refusal = 'expired' | 'invalid';

export const asJson = (value: unknown) => ({
  type: 'application/json',
  body: JSON.stringify(value),
});

/** Never throws. */
export async function request(access: Access, path: string, asked: Asked): Promise<Answer> {
  const headers: Record<string, string> = { authorization: `Bearer ${access.token}` };
  if (asked.type) headers['content-type'] = asked.type;
  const control = window.AbortController ? new AbortController() : null;
  const answered = async () => {
    const { method, body } = asked;
    // The sign-in page of a Wi-Fi must not pass for the site's answer.
    const response = await fetch(access.base + path, {
      method,
      body,
      headers,
      cache: 'no-store',
      redirect: 'error',
      signal: control?.signal,
    });
    return { status: response.status, text: await response.text() };
  };
  return within(asked.timeoutMs, 'offline', answered()).catch(() => {
    control?.abort();
    return { status: 0, text: '' };
  });
}

export function parsed<T>({ status, text }: Answer): T | null {
  try {
    return status === 200 ? (JSON.parse(text) as T) : null;
  } catch {
    return null;
  }
}

/** Only the site's own word ends a link. After any other failure the page tries again. */
export function refusalOf({ status, text }: Answer): Refusal | null {
  if (status !== 401) return null;
  if (text.includes('field-link-expired')) return 'expired';
  return text.includes('field-link-invalid') ? 'invalid' : null;
}
