// Reads a journal of the legacy format, which has its dead letters in a separate log, and converts
// it (spec/storage.md §13.4). Rule: nothing is written to that log.

import { type CacheLog, StorageError } from "@felix/storage";
import {
  type DeadLetterCause,
  encodeLetter,
  encodePosition,
  entryKey,
  LEGACY_EPOCHS,
  type Letter,
  SEPARATOR,
  Version,
  VERSION_KEY,
} from "./journal_format.ts";
import type { StoredGroup } from "./journal_state.ts";

const REDRIVEN = new TextEncoder().encode("redriven");

/** The contents of a legacy dead-letter log. */
export class LegacyDeadLetters {
  readonly #states = new Map<string, Letter["state"]>();
  /** The cause of each dead letter, as `attempts:reason`. In the log, it is part of a key. */
  readonly #causes = new Map<string, string>();

  /** Applies a record of the log named `label`. @throws {StorageError} `corruption` */
  replay(label: string, key: string, value: Uint8Array | null): void {
    const at = key.lastIndexOf(SEPARATOR);
    const digits = key.slice(at + 1);
    const offset = Number(digits);
    const known = value === null || value.length === 0 || value.length === REDRIVEN.length;
    if (at < 1 || !Number.isSafeInteger(offset) || `${offset}` !== digits || !known) {
      throw new StorageError("corruption", `${label}: ${JSON.stringify(key)} is not a dead letter`);
    }
    const nameEnd = key.indexOf(SEPARATOR);
    if (nameEnd < at) {
      const letter = keyOf(key.slice(0, nameEnd), offset);
      const cause = key.slice(nameEnd + 1, at);
      if (value !== null) this.#causes.set(letter, cause);
      else if (this.#causes.get(letter) === cause) this.#causes.delete(letter);
    } else if (value === null) this.#states.delete(key);
    else this.#states.set(key, value.length === 0 ? "dead" : "redriven");
  }

  /** Yields the dead letters found by `replay`, then forgets them. */
  *takeReplayed(): Generator<[group: string, offset: number, letter: Letter]> {
    for (const [key, state] of this.#states) {
      const [group, offset] = key.split(SEPARATOR);
      const letter = { epoch: 0, finishes: false, state, ...this.causeOf(group!, Number(offset)) };
      yield [group!, Number(offset), letter];
    }
    this.#states.clear();
  }

  causeOf(group: string, offset: number): DeadLetterCause {
    const cause = this.#causes.get(keyOf(group, offset)) ?? "";
    const [, attempts = 0, reason = ""] = /^(\d+):(.*)$/s.exec(cause) ?? [];
    return { attempts: Number(attempts), reason };
  }
}

/** An open legacy dead-letter log. */
export interface LegacyLog {
  readonly cache: CacheLog;
  readonly letters: LegacyDeadLetters;
}

/**
 * Copies the dead letters of `groups` into the main log, through `append`. The legacy log stays
 * valid until the caller raises the version, so this is safe to repeat after a crash.
 * @throws {StorageError}
 */
export async function copyDeadLetters(
  legacy: LegacyLog,
  groups: ReadonlyMap<string, StoredGroup>,
  append: (key: string, value: Uint8Array) => Promise<unknown>,
): Promise<void> {
  await legacy.cache.projection.writes.secure();
  await append(VERSION_KEY, Uint8Array.of(Version.converting));
  const unmoved = encodePosition({ ...LEGACY_EPOCHS, cursor: null });
  await Promise.all([...groups].flatMap(([name, { position, letters }]) => [
    ...position === null ? [append(name, unmoved)] : [],
    ...letters.keys().toArray().map((offset) => {
      const letter = { ...legacy.letters.causeOf(name, offset), ...letters.get(offset)! };
      return append(entryKey("letter", name, offset), encodeLetter(letter));
    }),
  ]));
}

function keyOf(...parts: readonly (string | number)[]): string {
  return parts.join(SEPARATOR);
}
