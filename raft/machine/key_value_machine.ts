// A minimal key-value state machine for tests and examples. An invalid command returns an error and
// changes nothing. The saved state is sorted by the keys' UTF-8 bytes, regardless of insertion
// order (spec/raft.md §9.1).

import type { CommandContext, StateMachine } from "./state_machine.ts";

/** An operation on one key. */
export type KeyValueCommand =
  | { readonly op: "put"; readonly key: string; readonly value: string }
  | { readonly op: "delete"; readonly key: string }
  /** Puts `value` if the current value is `expected`; `null` expects the key to be absent. */
  | {
    readonly op: "compare_and_set";
    readonly key: string;
    readonly expected: string | null;
    readonly value: string;
  }
  /** Adds to a decimal integer; an absent key counts as 0. Requires level 2. */
  | { readonly op: "increment"; readonly key: string; readonly by: number };

/** The result of a command. */
export type KeyValueAnswer =
  /** The key's value after the command. */
  | { readonly value: string | null }
  /** `conflict`: the value is not the expected one. `invalid`: malformed or inapplicable. */
  | { readonly error: "conflict" | "invalid" };

const INVALID: KeyValueAnswer = { error: "invalid" };

/** The compatibility level that a command needs (spec/raft.md §9.5). */
export function keyValueLevel({ op }: KeyValueCommand): number {
  return op === "increment" ? 2 : 1;
}

/** The bytes of a command: JSON text. */
export function encodeKeyValueCommand(command: KeyValueCommand): Uint8Array {
  return encodeJson(command);
}

/** Decodes a response of `KeyValueMachine`. */
export function decodeKeyValueAnswer(answer: Uint8Array): KeyValueAnswer {
  return JSON.parse(new TextDecoder().decode(answer)) as KeyValueAnswer;
}

/** A state machine that maps strings to strings. */
export class KeyValueMachine implements StateMachine {
  #values = new Map<string, string>();

  /** Compatibility `level` 1 simulates an older build without `increment`. */
  constructor(readonly level: 1 | 2 = 2) {}

  /** The value of `key`; `null` if absent. */
  get(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  /** Applies a command; malformed input yields `invalid`. */
  apply(command: Uint8Array, { level }: CommandContext): Uint8Array {
    const known = decodeCommand(command);
    if (known === null || keyValueLevel(known) > level) return encodeJson(INVALID);
    return encodeJson(this.#carryOut(known));
  }

  /** Serializes the state, one line per key. */
  *save(): Iterable<Uint8Array> {
    const encoder = new TextEncoder();
    const rows = [...this.#values].map((row) => ({ row, key: encoder.encode(row[0]) }));
    rows.sort((a, b) => compareBytes(a.key, b.key));
    for (const { row } of rows) yield encoder.encode(`${JSON.stringify(row)}\n`);
  }

  /** Replaces the state with the output of `save`. */
  restore(state: Uint8Array): void {
    const lines = new TextDecoder().decode(state).split("\n").slice(0, -1);
    this.#values = new Map(lines.map((line) => JSON.parse(line) as [string, string]));
  }

  #carryOut(command: KeyValueCommand): KeyValueAnswer {
    const { op, key } = command;
    const held = this.get(key);
    switch (op) {
      case "put":
        return this.#put(key, command.value);
      case "delete":
        this.#values.delete(key);
        return { value: null };
      case "compare_and_set":
        return held === command.expected ? this.#put(key, command.value) : { error: "conflict" };
      case "increment": {
        const number = Number(held ?? "0");
        const sum = number + command.by;
        const exact = String(number) === (held ?? "0") && Number.isSafeInteger(sum);
        return exact ? this.#put(key, String(sum)) : INVALID;
      }
    }
  }

  #put(key: string, value: string): KeyValueAnswer {
    this.#values.set(key, value);
    return { value };
  }
}

function encodeJson(value: KeyValueCommand | KeyValueAnswer): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** Decodes a command; `null` if malformed. */
function decodeCommand(bytes: Uint8Array): KeyValueCommand | null {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    return null;
  }
  const { op, key, value, expected, by } = (parsed ?? {}) as Record<string, unknown>;
  if (!isText(key)) return null;
  if (op === "put" && isText(value)) return { op, key, value };
  if (op === "delete") return { op, key };
  if (op === "compare_and_set" && isText(value) && (expected === null || isText(expected))) {
    return { op, key, expected, value };
  }
  if (op === "increment" && Number.isSafeInteger(by)) return { op, key, by: by as number };
  return null;
}

/** Rejects lone surrogates, which have no UTF-8 encoding and so no defined key order. */
function isText(value: unknown): value is string {
  return typeof value === "string" && value.isWellFormed();
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let at = 0; at < shared; at++) {
    if (a[at] !== b[at]) return a[at]! - b[at]!;
  }
  return a.length - b.length;
}
