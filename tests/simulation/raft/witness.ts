// Checks safety from outside after every event: the five properties of Raft (§5.2, Figure 3), one
// vote per term, byte-identical snapshots, every command applied once, and linearizable registers.
// A violation throws a `Violation` with the number of the guarantee in raft/README.md.

import { assertEquals } from "@std/assert";
import { decodeConfiguration, EntryKind } from "@felix/raft";
import type { Configuration, Entry, JournalRecord, MemberId, Replica } from "@felix/raft";
import type { AppliedWrite } from "./register_machine.ts";
import { REGISTERS } from "./register_machine.ts";
import type { Volume } from "./volume.ts";

export class Violation extends Error {
  override readonly name = "Violation";
}

/** The parts of a member that the safety checker reads. */
export interface Watched {
  readonly id: MemberId;
  readonly volume: Volume;
  readonly replica: Replica | null;
}

/** Checks the safety properties of a whole group. */
export class Witness {
  /** Highest index that any member has committed. */
  committed = 0;
  /** Number of acknowledged writes and answered reads. */
  acknowledged = 0;
  elections = 0;
  snapshots = 0;
  readonly #leaders = new Map<number, MemberId>();
  /**
   * For each committed entry, its term and the term in which it was committed; absent if the leader
   * purged it before it was observed.
   */
  readonly #terms: (number | undefined)[] = [0];
  readonly #committedIn: number[] = [0];
  /** By term and index: the previous entry's term, and the entry's contents. */
  readonly #entries = new Map<number, { readonly prevTerm: number; readonly entry: Entry }>();
  readonly #votes = new Map<string, MemberId>();
  readonly #snapshots = new Map<number, Uint8Array>();
  readonly #applied = new Map<number, number>();
  /** The last observed commit index of each member process; a restart adds a new key. */
  readonly #commits = new Map<Replica, number>();
  #voters: readonly MemberId[] | null = null;
  /** By register, the log index of the newest write that a finished operation wrote or read. */
  readonly #shown = new Array<number>(REGISTERS).fill(0);

  constructor(readonly members: ReadonlyMap<MemberId, Watched>) {}

  /** Checks a member after it has handled an event. */
  observe(member: Watched): void {
    const replica = member.replica!;
    const { state } = replica.core;
    if (state.role === "leader" && this.#leaders.get(state.term) !== member.id) {
      this.#elected(member);
    }
    const known = this.#commits.get(replica) ?? 0;
    if (state.commit === known) return;
    if (state.commit < known) {
      throw new Violation(`member ${member.id}: commit went back from ${known} to ${state.commit}`);
    }
    this.#commits.set(replica, state.commit);
    const { log } = state;
    for (let index = Math.max(known, log.before.index) + 1; index <= state.commit; index++) {
      if (index > this.committed) this.#commit(member, log.at(index));
      else if (log.termAt(index) !== (this.#terms[index] ?? log.termAt(index))) {
        throw new Violation(`R3: member ${member.id} commits another entry ${index}`);
      }
    }
    if (state.commit > this.committed) {
      throw new Violation(`R3: member ${member.id} has a snapshot of uncommitted entries`);
    }
  }

  /** Checks a journal record against Raft's safety rules just before it is durable on `volume`. */
  persisting(id: MemberId, volume: Volume, record: JournalRecord): void {
    if (record.kind === "entry") this.#checkMatching(volume, record.entry);
    else if (record.kind === "truncate" && record.from <= volume.commitHint) {
      throw new Violation(`R3: member ${id} truncates committed entry ${record.from}`);
    } else if (record.kind === "hard_state") {
      const key = `${volume.journalId} ${record.term}`;
      const vote = this.#votes.get(key) ?? 0;
      if (record.term < volume.term) throw new Violation(`R4: the term of member ${id} went back`);
      if (vote !== 0 && vote !== record.vote) {
        throw new Violation(`R4: member ${id} votes twice in term ${record.term}`);
      }
      this.#votes.set(key, record.vote);
    } else if (record.kind === "snapshot") {
      const { index, bytes } = record.snapshot;
      const other = this.#snapshots.get(index);
      if (other === undefined) this.#snapshots.set(index, bytes);
      else if (other !== bytes) {
        assertEquals(bytes, other, `R10: snapshots of entry ${index} differ`);
      }
      this.snapshots++;
    }
  }

  /** Records that a member applied a command. */
  applied({ id, index }: AppliedWrite): void {
    const before = this.#applied.get(id);
    if (before === undefined) this.#applied.set(id, index);
    else if (before !== index) {
      throw new Violation(`R5: operation ${id} was applied at ${before} and again at ${index}`);
    }
  }

  /** The log index of the register's newest observed write; later passed to `finished`. */
  begun(register: number): number {
    return this.#shown[register]!;
  }

  /**
   * Checks a finished operation; `index` is the log index of the write that it made or read. A read
   * must be at least as new as every write observed before it began, and a write must be newer.
   */
  finished(register: number, begun: number, index: number, isWrite: boolean): void {
    if (index < begun || (isWrite && index === begun)) {
      const what = isWrite ? "a write came" : "a read saw";
      throw new Violation(
        `R6: register ${register}: ${what} at ${index}, after ${begun} was shown`,
      );
    }
    this.#shown[register] = Math.max(this.#shown[register]!, index);
    this.acknowledged++;
  }

  /** Checks election safety, and that the new leader has every committed entry (completeness). */
  #elected({ id, replica }: Watched): void {
    const { term, log } = replica!.core.state;
    const other = this.#leaders.get(term);
    if (other !== undefined) {
      throw new Violation(`R1: members ${other} and ${id} both lead term ${term}`);
    }
    this.#leaders.set(term, id);
    this.elections++;
    for (let index = log.before.index; index <= this.committed; index++) {
      // A new leader need not have entries committed in its own term or later: it may learn of its
      // election only after a newer term has committed entries.
      const known = this.#terms[index];
      const late = (this.#committedIn[index] ?? term) >= term;
      if (known === undefined || log.termAt(index) === known || late) continue;
      throw new Violation(`R3: member ${id} leads term ${term} without committed entry ${index}`);
    }
  }

  /** Checks that a majority durably holds an entry that is committed for the first time. */
  #commit({ id, replica }: Watched, entry: Entry): void {
    const { index, term } = entry;
    const { configuration } = replica!.core.state.log;
    const holders = configuration.voters.filter((voter) => {
      const volume = this.members.get(voter.id)!.volume;
      // Count a member that lost its volume as holding the entry: it may have acked it before the
      // loss.
      return volume.voteWithheld || index <= volume.before.index || volume.termAt(index) === term;
    });
    if (holders.length * 2 <= configuration.voters.length) {
      throw new Violation(`R3: member ${id} commits entry ${index} on ${holders.length} members`);
    }
    this.#terms[index] = term;
    this.#committedIn[index] = replica!.core.state.term;
    this.committed = index;
    if (entry.kind === EntryKind.configuration) this.#checkStep(decodeConfiguration(entry.data));
  }

  #checkStep({ voters }: Configuration): void {
    const next = voters.map((voter) => voter.id);
    const before = this.#voters ?? next;
    const changed = next.filter((id) => !before.includes(id)).length +
      before.filter((id) => !next.includes(id)).length;
    if (changed > 1) throw new Violation(`R8: voters ${before} were followed by ${next}`);
    this.#voters = next;
  }

  /** Log matching: entries with the same index and term are equal, as are their predecessors. */
  #checkMatching(volume: Volume, entry: Entry): void {
    const key = entry.term * 2 ** 32 + entry.index;
    const prevTerm = volume.termAt(entry.index - 1)!;
    const other = this.#entries.get(key);
    if (other === undefined) this.#entries.set(key, { prevTerm, entry });
    else if (other.prevTerm !== prevTerm || other.entry.data !== entry.data) {
      throw new Violation(
        `R2: entry ${entry.index} of term ${entry.term} is not the same everywhere`,
      );
    }
  }
}
