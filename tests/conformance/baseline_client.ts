// A client of protocol version 0.8 as spec/wire.md §3.7 describes it: the capabilities that it
// offers and requires, and its frames with keys and headers. It shares no code with the broker's
// codec.

import { assertEquals } from "@std/assert";
import type { DevBroker } from "../support/servers.ts";
import { concat, frame, publish, readAck, textOf, uint, utf8 } from "./frames.ts";
import type { Ack, Publish } from "./frames.ts";
import { RawConnection } from "./raw_client.ts";
import type { FrameStream, RawStream, RawTarget } from "./raw_client.ts";

/** The capabilities that a protocol 0.8 client offers: the required ones and all optional ones. */
export const NEWEST_OFFER = {
  client_flags: 0xffff,
  client_features: 0xffff_ffff,
  client_features_hi: 0x1ff,
  client_flags_ext: 1,
};

/** The key-and-headers blocks of the examples in spec/wire.md §5.7, in hex. */
export const H = "00000000010001610000000131";
export const K = "01000000026b31000000020001610000000131000262630000000378797a";

/** A record to publish: its payload, and its encoded key and headers in hex. */
export type Sent = readonly [payload: string, block: string];

export interface Seen {
  readonly offset: number | null;
  readonly record: Sent;
  readonly publisher: string | null;
  readonly skipped: number;
}

/** Builds a publish frame with the key and header extension (§4.1). */
export function extendedPublish(records: readonly Sent[], to: Partial<Publish>): Uint8Array {
  const plain = publish({ ...to, payloads: [] });
  const sized = (bytes: Uint8Array) => concat(uint(bytes.length, 4), bytes);
  const each = records.flatMap(([text, block]) => [Uint8Array.fromHex(block), utf8(text)]);
  const head = concat(uint(1, 4), plain.subarray(12, -4), uint(records.length, 4));
  return frame(0x8000 | plain[6]! << 8 | plain[7]!, concat(head, ...each.map(sized)));
}

/** The next `count` events. */
export async function seen(events: FrameStream, count: number): Promise<Seen[]> {
  const all: Seen[] = [];
  while (all.length < count) {
    const { flags, payload } = await events.frame();
    let at = 0;
    const bytes = (size: number) => payload.subarray(at, at += size);
    const number = (size: number) => bytes(size).reduce((sum, byte) => sum * 256 + byte, 0);
    assertEquals(flags & ~0xe820, 0x0004, flags === 0 ? textOf(payload) : "flags of events");
    if (flags & 0x8000) assertEquals(number(4), 1);
    let offset = flags & 0x0020 ? number(8) : null;
    let skipped = flags & 0x0800 ? number(8) : 0;
    const publisher = flags & 0x2000 ? textOf(bytes(number(1))) : null;
    for (let left = number(4); left > 0; left--, skipped = 0) {
      if (flags & 0x4000) number(8);
      const block = flags & 0x8000 ? bytes(number(4)).toHex() : "";
      all.push({ offset, record: [textOf(bytes(number(4))), block], publisher, skipped });
      if (offset !== null) offset++;
    }
    assertEquals(at, payload.length);
  }
  return all;
}

/** A connection bound to one Felix stream. */
export class BaselineClient implements AsyncDisposable {
  private constructor(
    readonly connection: RawConnection<RawTarget>,
    readonly control: RawStream,
    readonly welcome: Record<string, unknown>,
    readonly stream: string,
  ) {}

  /** Connects; fails if the broker lacks a required capability (§1.2). */
  static async connect(target: RawTarget, name = "events"): Promise<BaselineClient> {
    const connection = await RawConnection.connect(target);
    const { stream, answer } = await connection.authenticated(NEWEST_OFFER);
    const least = { server_flags: 32767, server_features: 4130176548, server_features_hi: 415 };
    const missing = Object.entries(least).map(([word, bits]) => bits & ~Number(answer[word]));
    assertEquals(missing, [0, 0, 0], "bits of the baseline that are missing");
    return new BaselineClient(connection, stream, answer, name);
  }

  /** Connects with a token that has only one permission. */
  static async connectWith(broker: DevBroker, permission: string): Promise<BaselineClient> {
    const { port, ca, tenant, namespace, transport } = broker;
    const token = await broker.mintToken([permission]);
    return await BaselineClient.connect({ port, ca, tenant, namespace, token, transport });
  }

  /** The `sub` claim of the client's token. */
  get principal(): string {
    const claims = this.connection.broker.token.split(".")[1]!;
    return JSON.parse(textOf(Uint8Array.fromBase64(claims, { alphabet: "base64url" }))).sub;
  }

  /** Sends a request for shard 0. */
  // deno-lint-ignore no-explicit-any -- tests look into answers of every shape
  async ask(type: string, members: Record<string, unknown> = {}): Promise<any> {
    const { tenant: tenant_id, namespace } = this.connection.broker;
    const names = { tenant_id, namespace, stream: this.stream, shard: 0, entity_key: "" };
    const { request_id: _, ...answer } = await this.control.ask({
      type,
      ...names,
      request_id: 1,
      ...members,
    });
    return answer;
  }

  /** Sends a request, and returns the response's type, code and reason as one string. */
  async refusal(type: string, members: Record<string, unknown>): Promise<string> {
    const answer = await this.ask(type, members);
    return [answer.type, answer.code, answer.detail?.reason].join(" ").trim();
  }

  /** Commits an event; `null` deletes a key. */
  commit(event: string, state: Record<string, string | null>, members = {}) {
    const changes = Object.entries(state).map(([key, value]) =>
      value === null ? { op: "delete", key } : { op: "put", key, value: btoa(value) }
    );
    return this.ask("commit", { event: btoa(event), changes, ...members });
  }

  /** Reads a key's committed state; returns its value, version and `as_of`. */
  async state(key: string, members = {}): Promise<unknown[]> {
    const { type, value, version, as_of } = await this.ask("state_get", { key, ...members });
    assertEquals(type, "state_value");
    return [value === null ? null : atob(value), version, as_of];
  }

  async publish(...records: Sent[]): Promise<Ack> {
    const { stream, connection: { broker: { namespace } } } = this;
    await this.control.send(extendedPublish(records, { namespace, stream, requestId: 1 }));
    return readAck(await this.control.frame());
  }

  async subscribe(members: Record<string, unknown> = {}): Promise<FrameStream> {
    const request = { stream: this.stream, start: "earliest", ...members };
    return (await this.connection.subscribe(request, NEWEST_OFFER)).events;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.connection[Symbol.asyncDispose]();
  }
}
