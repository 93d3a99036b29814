// The responses of routes. Stored JSON is copied into a response as text, so that numbers keep all
// their digits.

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly type?: string;
  /** The body. An iterable is streamed with backpressure from the reader. */
  readonly body?: string | Uint8Array | AsyncIterable<string>;
}

export class JsonText {
  constructor(readonly text: string) {}
}

export const NO_CONTENT: Reply = { status: 204 };

/** The length of a reply's body; 0 if it has none, or is streamed. */
export function lengthOf({ body }: Reply): number {
  return typeof body === "string" || body instanceof Uint8Array ? body.length : 0;
}

export function json(status: number, value: unknown): Reply {
  return { status, type: "application/json", body: `${stringify(value)}\n` };
}

/** Like `JSON.stringify`, but also supports `JsonText` and bigint. */
export function stringify(value: unknown): string {
  if (typeof value === "bigint") return String(value);
  if (value instanceof JsonText) return value.text;
  if (typeof value !== "object" || value === null || value instanceof Date) {
    return JSON.stringify(value);
  }
  if (Array.isArray(value)) return `[${value.map(stringify).join(",")}]`;
  let members = "";
  for (const [name, member] of Object.entries(value)) {
    if (member !== undefined) members += `,${JSON.stringify(name)}:${stringify(member)}`;
  }
  return `{${members.slice(1)}}`;
}
