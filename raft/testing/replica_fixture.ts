// A group of replicas in one test: messages arrive at once, writes are durable at once, and nothing
// happens but what the test asks for. A member can stop and start again from what it wrote.

import { encodeConfiguration } from "../core/configuration.ts";
import { EntryKind } from "../core/entry.ts";
import type { MemberId } from "../core/entry.ts";
import type { JournalRecord } from "../core/journal_record.ts";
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

/** A command in its envelope: the first one of client 1, unless `parts` say otherwise. */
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

/** The bytes that a state saves, in one piece. */
export function saved(state: Pick<StateMachine, "save">): Uint8Array {
  return Uint8Array.from([...state.save()].flatMap((piece) => [...piece]));
}

/** Members 1, 2, 3..., one for each machine. */
export class ReplicaGroup {
  /** Those that run. */
  readonly running = new Map<MemberId, Replica>();
  readonly #volumes = new Map<MemberId, Volume>();
  /** By ticket; those of `propose` are 1, 2, 3... */
  readonly outcomes = new Map<number, Outcome>();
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

  /** Starts a member from what it wrote; `machine` is empty. */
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

  /** The member stops; what is sent to it is lost. */
  stop(id: MemberId): void {
    this.running.delete(id);
  }

  /** The member stands for election, which it wins if it can, and sends its first heartbeat. */
  elect(id: MemberId): Replica {
    const replica = this.running.get(id)!;
    this.#nowMs += 2 * DEFAULT_TIMING.electionMaxMs;
    replica.tick(this.#nowMs);
    this.settle();
    this.wait();
    return replica;
  }

  /** Time for heartbeats. */
  wait(): void {
    this.#nowMs += DEFAULT_TIMING.heartbeatMs;
    for (const replica of this.running.values()) replica.tick(this.#nowMs);
    this.settle();
  }

  /** Proposes on a member and lets the group work; what came of it, if anything did. */
  propose(id: MemberId, command: Uint8Array, wallMs = 0): Outcome | string | undefined {
    const ticket = ++this.#ticket;
    const refusal = this.running.get(id)!.propose(ticket, command, wallMs);
    this.settle();
    return refusal ?? this.outcomes.get(ticket);
  }

  /** Lets everyone work until nothing is left to do. */
  settle(): void {
    while (this.step());
  }

  /** One turn of everyone; `false` when nothing was left to do. */
  step(): boolean {
    let busy = false;
    for (const [id, replica] of this.running) {
      const { write, messages, outcomes, snapshot, more } = replica.take();
      if (snapshot !== null) replica.snapshotStored(true);
      for (const outcome of outcomes) this.outcomes.set(outcome.ticket, outcome);
      for (const record of write?.records ?? []) this.#volumes.get(id)!.add(record);
      if (write !== null) replica.persisted(write.sequence, this.#nowMs);
      for (const message of messages) this.running.get(message.to)?.receive(message, this.#nowMs);
      busy ||= write !== null || messages.length > 0 || more;
    }
    return busy;
  }
}
