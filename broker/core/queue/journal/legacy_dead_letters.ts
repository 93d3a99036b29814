// The legacy journal format stores dead letters in a separate log (spec/storage.md §13.4). That log
// must contain only what older brokers can read.

import { StorageError } from "@felix/storage";
import type { CacheLog } from "@felix/storage";
import { type DeadLetterCause, type Letter, SEPARATOR } from "./journal_format.ts";

const DEAD = new Uint8Array(0);
const REDRIVEN = new TextEncoder().encode("redriven");

export class LegacyDeadLetters {
  readonly #states = new Map<string, Letter["state"]>();
  /**
   * The cause of each dead letter, as `attempts:reason`. In the log, the cause is part of an extra
   * key, because older brokers reject values that they do not know.
   */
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

  /** Writes or deletes a dead letter. @throws {StorageError} */
  async write(log: CacheLog, group: string, offset: number, letter: Letter | null): Promise<void> {
    const key = keyOf(group, offset);
    // Delete the old cause first and write the new one last, so that a crash cannot leave a cause
    // without its dead letter.
    const writes: Promise<unknown>[] = [];
    const before = this.#causes.get(key);
    this.#causes.delete(key);
    if (before !== undefined) writes.push(log.erase(keyOf(group, before, offset)));
    if (letter === null) writes.push(log.erase(key));
    else writes.push(log.put(key, letter.state === "dead" ? DEAD : REDRIVEN, null, 0));
    if (letter?.state === "dead") {
      const cause = `${letter.attempts}:${letter.reason}`;
      this.#causes.set(key, cause);
      writes.push(log.put(keyOf(group, cause, offset), DEAD, null, 0));
    }
    await Promise.all(writes);
  }
}

function keyOf(...parts: readonly (string | number)[]): string {
  return parts.join(SEPARATOR);
}
