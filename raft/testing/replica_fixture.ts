// An in-memory group of replicas with instant delivery and instant durability, driven only by the
// test. A member can stop and restart from its persisted records.

import { encodeConfiguration } from "../core/configuration.ts";
import { EntryKind } from "../core/entry.ts";
import type { MemberId } from "../core/entry.ts";
import type { JournalRecord } from "../core/journal_record.ts";
import type { Message } from "../core/messages.ts";
import { DEFAULT_TIMING } from "../core/timing.ts";
import { sealEnvelope } from "../machine/envelope.ts";
import type { Envelope } from "../machine/envelope.ts";
import { encodeKeyValueCommand, keyValueLevel } from "../machine/key_value_machine.ts";
import type { KeyValueCommand, KeyValueMachine } from "../machine/key_value_machine.ts";
import type { StateMachine } from "../machine/state_machine.ts";
import { Replica } from "../replica.ts";
import type { Outcome } from "../replica.ts";
import type { SnapshotPolicy } from "../snapshot/snapshot_builder.ts";
import { Volume } from "../../tests/simulation/raft/volume.ts";

/** Wraps a command in an envelope; by default it is the first command of client 1. */
export function sealed(command: KeyValueCommand, parts: Partial<Envelope> = {}): Uint8Array {
  return sealEnvelope({
    kind: "command",
    level: keyValueLevel(command),
    client: { member: 1, start: 1, born: 0 },
    sequence: 1,
    done: 0,
    nowMs: 0,
    command: encodeKeyValueCommand(command),
    ...parts,
  });
}

export function saved(state: Pick<StateMachine, "save">): Uint8Array {
  return Uint8Array.from([...state.save()].flatMap((piece) => [...piece]));
}

/** A group of replicas with ids 1, 2, 3..., one for each state machine. */
export class ReplicaGroup {
  readonly running = new Map<MemberId, Replica>();
  readonly #volumes = new Map<MemberId, Volume>();
  /** Outcomes by ticket; `propose` numbers its tickets from 1. */
  readonly outcomes = new Map<number, Outcome>();
  /** Returns whether a message is delivered now; a test may replace it. */
  delivers: (message: Message) => boolean = () => true;
  #nowMs = 0;
  #ticket = 0;

  constructor(machines: readonly KeyValueMachine[], readonly snapshots: SnapshotPolicy) {
    const voters = machines.map((_, at) => ({ id: at + 1, address: `m${at + 1}` }));
    const data = encodeConfiguration({ voters, learners: [] });
    const entry = { index: 1, term: 1, kind: EntryKind.configuration, data };
    const founding: JournalRecord[] = [
      { kind: "hard_state", term: 1, vote: 0 },
      { kind: "entry", entry },
    ];
    for (const { id } of voters) {
      this.#volumes.set(id, new Volume(`${id}`, founding));
      this.start(id, machines[id - 1]!);
    }
  }

  /** Starts a member from its persisted records; `machine` must be empty. */
  start(id: MemberId, machine: KeyValueMachine): Replica {
    const replica = new Replica({
      id,
      timing: DEFAULT_TIMING,
      random: () => 0,
      restored: this.#volumes.get(id)!.restored(),
      nowMs: this.#nowMs,
      machine,
      snapshots: this.snapshots,
    });
    this.running.set(id, replica);
    return replica;
  }

  /** Stops a member; messages to it are lost. */
  stop(id: MemberId): void {
    this.running.delete(id);
  }

  /** Makes a member campaign and, if it wins, send its first heartbeat. */
  elect(id: MemberId): Replica {
    const replica = this.running.get(id)!;
    this.#nowMs += 2 * DEFAULT_TIMING.electionMaxMs;
    replica.tick(this.#nowMs);
    this.settle();
    this.wait();
    return replica;
  }

  /** Advances time so that heartbeats are sent. */
  wait(): void {
    this.#nowMs += DEFAULT_TIMING.heartbeatMs;
    for (const replica of this.running.values()) replica.tick(this.#nowMs);
    this.settle();
  }

  /** Proposes on a member, runs the group until idle, and returns the outcome, if any. */
  propose(id: MemberId, command: Uint8Array, wallMs = 0): Outcome | string | undefined {
    const ticket = ++this.#ticket;
    const refusal = this.running.get(id)!.propose(ticket, command, wallMs);
    this.settle();
    return refusal ?? this.outcomes.get(ticket);
  }

  /** Runs all members until they are idle. */
  settle(): void {
    while (this.step());
  }

  /** Processes each member's pending output once; `false` if all were idle. */
  step(): boolean {
    let busy = false;
    for (const [id, replica] of this.running) {
      const { write, messages, outcomes, snapshot, more } = replica.take();
      if (snapshot !== null) replica.snapshotStored(true);
      for (const outcome of outcomes) this.outcomes.set(outcome.ticket, outcome);
      for (const record of write?.records ?? []) this.#volumes.get(id)!.add(record);
      if (write !== null) replica.persisted(write.sequence, this.#nowMs);
      for (const message of messages.filter(this.delivers)) {
        this.running.get(message.to)?.receive(message, this.#nowMs);
      }
      busy ||= write !== null || messages.length > 0 || more;
    }
    return busy;
  }
}
