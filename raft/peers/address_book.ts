// Where a member reaches its peers (spec/raft.md §5.9). Its settings come first, then the
// membership in its log. A member that missed an addition finds the new member in neither, so it
// also remembers the addresses that leaders and candidates have given as their own.

import { membersOf } from "../core/configuration.ts";
import type { Configuration, Member } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";
import type { Message } from "../core/messages.ts";

/** Maximum learned addresses; the one that was learned first is forgotten first. */
export const MAX_LEARNED = 64;

/** The addresses that one process knows. */
export class AddressBook {
  readonly #listed: readonly Member[];
  readonly #learned = new Map<MemberId, string>();

  /** `listed` are the members in the settings. */
  constructor(listed: readonly Member[]) {
    this.#listed = listed;
  }

  /** Remembers `address` if the authenticated sender of `message` leads or campaigns. */
  learn({ kind, from }: Message, address: string): void {
    if (kind !== "append_request" && kind !== "snapshot_request" && kind !== "vote_request") return;
    this.#learned.set(from, address);
    if (this.#learned.size <= MAX_LEARNED) return;
    const [oldest = 0] = this.#learned.keys();
    this.#learned.delete(oldest);
  }

  /** The `host:port` of a member; `null` if it is unknown. */
  addressOf(id: MemberId, configuration: Configuration): string | null {
    const isWanted = (member: Member) => member.id === id;
    const member = this.#listed.find(isWanted) ?? membersOf(configuration).find(isWanted);
    return member?.address ?? this.#learned.get(id) ?? null;
  }
}
