// A simulated client. It reads and writes registers one operation at a time, retries with the same
// operation number on a timeout, and eventually gives up.

import { sealEnvelope } from "@felix/raft";
import type { MemberId, Outcome } from "@felix/raft";
import { REGISTERS, writeCommand } from "./register_machine.ts";
import type { SimulatedMember, Surroundings } from "./simulated_member.ts";

/** Timeouts of one attempt and of a whole operation. */
const ATTEMPT_MS = 400;
const OPERATION_MS = 15_000;

interface Operation {
  readonly write: boolean;
  readonly register: number;
  /** The command, encoded with its client header by `sealEnvelope`; empty for a read. */
  readonly sealed: Uint8Array;
  readonly begun: number;
  readonly untilMs: number;
  /** Id of the operation's current attempt, by which its response is recognized. */
  ticket: number;
}

export class Client {
  /** Once set, no new operation starts. */
  stopped = false;
  #sequence = 0;
  #operation: Operation | null = null;
  #member: MemberId = 1;

  constructor(
    readonly id: number,
    readonly world: Surroundings,
    readonly members: ReadonlyMap<MemberId, SimulatedMember>,
    /** Allocates ids for operations and attempts. */
    readonly nextNumber: () => number,
  ) {}

  get busy(): boolean {
    return this.#operation !== null;
  }

  /** Begins the next operation after a pause. */
  pause(): void {
    const { queue, random } = this.world;
    this.#operation = null;
    queue.after(random.between(0, 200), () => {
      if (!this.stopped) this.#begin();
    });
  }

  /** Handles a member's response to a request; returns false if another client sent it. */
  answered(member: SimulatedMember, outcome: Outcome): boolean {
    const operation = this.#operation;
    if (operation?.ticket !== outcome.ticket) return false;
    const { register, begun, write } = operation;
    if (outcome.kind === "unknown" || outcome.kind === "unreadable") this.#tryLater(operation);
    else if (outcome.kind === "readable") {
      const { index } = member.machine.get(register);
      this.#reply(operation, () => this.world.witness.finished(register, begun, index, write));
    } else if (outcome.result.kind === "answer") {
      const { buffer, byteOffset } = outcome.result.answer;
      const index = new DataView(buffer, byteOffset).getUint32(0);
      this.#reply(operation, () => this.world.witness.finished(register, begun, index, write));
    }
    return true;
  }

  #begin(): void {
    const { queue, random, witness } = this.world;
    const write = random.chance(0.6);
    const register = random.below(REGISTERS);
    const sealed = !write ? new Uint8Array(0) : sealEnvelope({
      kind: "command",
      level: 1,
      client: { member: this.id, start: 1, born: 0 },
      sequence: ++this.#sequence,
      done: this.#sequence - 1,
      nowMs: 0,
      command: writeCommand(register, this.nextNumber()),
    });
    if (random.chance(0.3)) this.#member = random.pick([...this.members.keys()]);
    const untilMs = queue.now + OPERATION_MS;
    const begun = witness.begun(register);
    this.#operation = { write, register, sealed, begun, untilMs, ticket: 0 };
    this.#try(this.#operation);
  }

  #try(operation: Operation): void {
    const { queue, random } = this.world;
    const ticket = this.nextNumber();
    operation.ticket = ticket;
    const member = this.members.get(this.#member)!;
    queue.after(random.between(0.1, 2), () =>
      member.feed((replica) => {
        if (!operation.write) return replica.read(ticket);
        if (replica.propose(ticket, operation.sealed, member.wallMs) === null) return;
        if (operation.ticket === ticket) this.#tryLater(operation, replica.core.leader);
      }));
    queue.after(ATTEMPT_MS, () => {
      if (this.#operation === operation && operation.ticket === ticket) this.#tryLater(operation);
    });
  }

  #tryLater(operation: Operation, hint: MemberId = 0): void {
    const { queue, random } = this.world;
    operation.ticket = 0;
    this.#member = hint !== 0 ? hint : random.pick([...this.members.keys()]);
    if (queue.now >= operation.untilMs) return this.pause();
    queue.after(random.between(1, 100), () => {
      if (this.#operation === operation) this.#try(operation);
    });
  }

  /** Delivers a response after a delay, or loses it. */
  #reply(operation: Operation, accept: () => void): void {
    const { queue, random, profile, healed } = this.world;
    operation.ticket = -1;
    if (!healed && random.chance(profile.lost)) {
      queue.after(ATTEMPT_MS, () => this.#tryLater(operation));
      return;
    }
    queue.after(random.between(0.1, 2), () => {
      accept();
      this.pause();
    });
  }
}
