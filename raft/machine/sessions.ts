// Client sessions, which cache responses so that a retried command is applied only once
// (spec/raft.md §8.2; dissertation §6.3). The table is replicated state: only commands change it,
// and its limits are the same on every member.

import type { ClientId } from "./envelope.ts";

/** Maximum number of sessions; the least recently active one is evicted first. */
const MAX_CLIENTS = 256;
/** Maximum number of cached responses per client. */
export const MAX_ANSWERS = 4096;
/** Longer responses are not cached; the client reads the state instead. */
const MAX_ANSWER_BYTES = 4096;

/** A command's result as the session table returns it: its response, or why there is none. */
export type Remembered =
  | { readonly kind: "answer"; readonly answer: Uint8Array }
  /** The command was applied, but its response was too long to cache. */
  | { readonly kind: "applied" }
  /** The command is too old to deduplicate, so it is not applied now. */
  | { readonly kind: "expired" };

interface Session {
  /** Commands with sequence numbers up to this one are too old to deduplicate. */
  floor: number;
  /** Log index of the client's last command. */
  lastIndex: number;
  /** Cached responses by sequence; `null` for a response that was too long to cache. */
  readonly answers: Map<number, Uint8Array | null>;
}

/** A saved session: client key, newest expired sequence, last log index, base64 responses. */
type SavedSession = [string, number, number, (readonly [number, string | null])[]];

/** The serialized session table: the highest log index of an evicted client, then the sessions. */
export type SavedSessions = [number, SavedSession[]];

/** Cached responses by client and sequence. */
export class Sessions {
  readonly #sessions = new Map<string, Session>();
  /** Highest Raft log index of any command from a client whose session was evicted. */
  #forgotten = 0;

  /** The cached result of a duplicate command; `null` if the command is new. */
  recall(client: ClientId, sequence: number): Remembered | null {
    const session = this.#sessions.get(keyOf(client));
    if (session === undefined) {
      // An unknown client that started before the last command of any evicted client may itself
      // have been evicted, so its command may be a duplicate.
      return client.born < this.#forgotten ? { kind: "expired" } : null;
    }
    if (sequence <= session.floor) return { kind: "expired" };
    const answer = session.answers.get(sequence);
    if (answer === undefined) return null;
    return answer === null ? { kind: "applied" } : { kind: "answer", answer };
  }

  /** Caches the response to a command that was applied at `index`. */
  remember(client: ClientId, sequence: number, answer: Uint8Array, index: number): void {
    const session = this.#open(keyOf(client));
    session.lastIndex = index;
    session.answers.set(sequence, answer.length > MAX_ANSWER_BYTES ? null : answer);
    if (session.answers.size > MAX_ANSWERS) {
      this.#raise(session, Math.min(...session.answers.keys()));
    }
  }

  /** Discards responses up to sequence `done`, which the client has received. */
  release(client: ClientId, done: number): void {
    const session = this.#sessions.get(keyOf(client));
    if (session !== undefined && done > session.floor) this.#raise(session, done);
  }

  /** Serializes the table. Its order follows the log, so it is the same on every member. */
  save(): SavedSessions {
    const rows = [...this.#sessions].map(([key, { floor, lastIndex, answers }]): SavedSession => {
      const retained = [...answers].map(([at, answer]) =>
        [at, answer?.toBase64() ?? null] as const
      );
      return [key, floor, lastIndex, retained];
    });
    return [this.#forgotten, rows];
  }

  /** Replaces the table with the output of `save`. */
  restore([forgotten, rows]: SavedSessions): void {
    this.#sessions.clear();
    this.#forgotten = forgotten;
    for (const [key, floor, lastIndex, answers] of rows) {
      const known = answers.map(([at, answer]) =>
        [at, answer === null ? null : Uint8Array.fromBase64(answer)] as const
      );
      this.#sessions.set(key, { floor, lastIndex, answers: new Map(known) });
    }
  }

  #open(key: string): Session {
    const known = this.#sessions.get(key);
    if (known !== undefined) return known;
    if (this.#sessions.size >= MAX_CLIENTS) this.#evict();
    const session: Session = { floor: 0, lastIndex: 0, answers: new Map() };
    this.#sessions.set(key, session);
    return session;
  }

  #evict(): void {
    let oldest: [string, Session] | null = null;
    for (const entry of this.#sessions) {
      if (oldest === null || entry[1].lastIndex < oldest[1].lastIndex) oldest = entry;
    }
    const [key, { lastIndex }] = oldest!;
    this.#sessions.delete(key);
    this.#forgotten = Math.max(this.#forgotten, lastIndex);
  }

  #raise(session: Session, floor: number): void {
    session.floor = floor;
    for (const sequence of session.answers.keys()) {
      if (sequence <= floor) session.answers.delete(sequence);
    }
  }
}

function keyOf({ member, start }: ClientId): string {
  return `${member}:${start}`;
}
