// Handshake and liveness messages between brokers (spec/replication.md §4.1, §4.2).

import type { ByteWriter } from "@felix/wire";
import type { BodyReader } from "./body_reader.ts";
import { writeText } from "./body_writer.ts";
import type { BodyCodec } from "./body_writer.ts";
import { Kind } from "./kinds.ts";

/** Size of a ticket, the random value by which a dialling broker is authenticated. */
export const TICKET_BYTES = 16;
/** Size of the secret (challenge) that authenticates a dialling broker, and of its HMAC proof. */
export const CHALLENGE_BYTES = 32;
const STORAGE_IDENTITY_BYTES = 16;

/** Capability bits of `HelloCapableOk` that announce optional trailing fields. */
const STORAGE_IDENTITY = 1n << 10n;
const NODE_INCARNATION = 1n << 11n;

/** The id of the dialling broker or, in the response, of the accepting one. */
export interface Hello {
  readonly kind: typeof Kind.hello | typeof Kind.helloOk;
  readonly node: string;
}

/** The dialling broker's id and capabilities. */
export interface HelloCapable {
  readonly kind: typeof Kind.helloCapable;
  readonly node: string;
  readonly bits: bigint;
}

/** The accepting broker's id and capabilities. */
export interface HelloCapableOk {
  readonly kind: typeof Kind.helloCapableOk;
  readonly node: string;
  readonly bits: bigint;
  /** An opaque 16-byte id of the broker's storage; present only if capability bit 10 is set. */
  readonly storageIdentity?: Uint8Array;
  /**
   * Identifies the broker's latest registration with the control plane; `null` before the first.
   * Present if and only if capability bit 11 is set.
   */
  readonly nodeIncarnation?: bigint | null;
}

/** The dialler claims to be `node`. The peer checks that by sending `ticket` to that broker. */
export interface Introduce {
  readonly kind: typeof Kind.introduce;
  readonly node: string;
  readonly ticket: Uint8Array;
}

/**
 * Authenticates a broker that dialled in: sends its random ticket back to it with a secret. That
 * broker must then prove, on the connection that it dialled, that it received the secret.
 */
export interface Challenge {
  readonly kind: typeof Kind.challenge;
  readonly ticket: Uint8Array;
  readonly challenge: Uint8Array;
}

/** Authenticates a dialling broker: shows that it received the secret sent to its own address. */
export interface Proof {
  readonly kind: typeof Kind.proof;
  readonly proof: Uint8Array;
}

/** A message without a body: a ping, a pong, or the confirmation of an authentication step. */
export interface Signal {
  readonly kind: typeof Kind.ping | typeof Kind.pong | typeof Kind.proven;
}

/** Any handshake or liveness message. */
export type Introduction =
  | Hello
  | HelloCapable
  | HelloCapableOk
  | Introduce
  | Challenge
  | Proof
  | Signal;

const hello: BodyCodec<Hello> = {
  read: (body, kind) => ({ kind: kind as Hello["kind"], node: body.text() }),
  write: (out, { node }) => writeText(out, node),
};

const helloCapable: BodyCodec<HelloCapable> = {
  read: (body) => ({ kind: Kind.helloCapable, node: body.text(), bits: body.u64Big() }),
  write(out, { node, bits }) {
    writeText(out, node);
    out.u64(bits);
  },
};

const helloCapableOk: BodyCodec<HelloCapableOk> = {
  read(body) {
    const node = body.text();
    const bits = body.u64Big();
    return {
      kind: Kind.helloCapableOk,
      node,
      bits,
      ...(bits & STORAGE_IDENTITY ? { storageIdentity: body.raw(STORAGE_IDENTITY_BYTES) } : {}),
      ...(bits & NODE_INCARNATION ? { nodeIncarnation: readIncarnation(body) } : {}),
    };
  },
  write(out, { node, bits, storageIdentity, nodeIncarnation }) {
    writeText(out, node);
    out.u64(bits);
    if (bits & STORAGE_IDENTITY) out.bytes(storageIdentity!);
    if (bits & NODE_INCARNATION) writeIncarnation(out, nodeIncarnation ?? null);
  },
};

function readIncarnation(body: BodyReader): bigint | null {
  return body.flag() ? body.u64Big() : null;
}

function writeIncarnation(out: ByteWriter, incarnation: bigint | null): void {
  out.u8(incarnation === null ? 0 : 1);
  if (incarnation !== null) out.u64(incarnation);
}

const introduce: BodyCodec<Introduce> = {
  read: (body) => ({ kind: Kind.introduce, node: body.text(), ticket: body.raw(TICKET_BYTES) }),
  write(out, { node, ticket }) {
    writeText(out, node);
    out.bytes(ticket);
  },
};

const challenge: BodyCodec<Challenge> = {
  read: (body) => ({
    kind: Kind.challenge,
    ticket: body.raw(TICKET_BYTES),
    challenge: body.raw(CHALLENGE_BYTES),
  }),
  write(out, { ticket, challenge }) {
    out.bytes(ticket);
    out.bytes(challenge);
  },
};

const proof: BodyCodec<Proof> = {
  read: (body) => ({ kind: Kind.proof, proof: body.raw(CHALLENGE_BYTES) }),
  write: (out, { proof }) => out.bytes(proof),
};

const signal: BodyCodec<Signal> = {
  read: (_body, kind) => ({ kind: kind as Signal["kind"] }),
  write: () => {},
};

export const INTRODUCTIONS: readonly (readonly [Kind, BodyCodec<Introduction>])[] = [
  [Kind.hello, hello],
  [Kind.helloOk, hello],
  [Kind.helloCapable, helloCapable],
  [Kind.helloCapableOk, helloCapableOk],
  [Kind.introduce, introduce],
  [Kind.challenge, challenge],
  [Kind.proof, proof],
  [Kind.ping, signal],
  [Kind.pong, signal],
  [Kind.proven, signal],
];
