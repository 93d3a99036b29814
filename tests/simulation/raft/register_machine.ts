// The state machine of the simulation: a few registers, each holding the last write to it. Every
// write has a number of its own, so that one that is applied twice is noticed.

import type { CommandContext, StateMachine } from "@felix/raft";

/** Registers that clients write to. */
export const REGISTERS = 4;

const COMMAND_BYTES = 5;

/** The command that writes operation `id` to a register. */
export function writeCommand(register: number, id: number): Uint8Array {
  const command = new Uint8Array(COMMAND_BYTES);
  new DataView(command.buffer).setUint32(0, id);
  command[4] = register;
  return command;
}

/** A write as the log ordered it. */
export interface AppliedWrite {
  readonly id: number;
  /** Index of its log entry. */
  readonly index: number;
}

/** The registers of one member. */
export class RegisterMachine implements StateMachine {
  readonly level = 1;
  #registers: AppliedWrite[] = Array.from({ length: REGISTERS }, () => ({ id: 0, index: 0 }));

  #clockMs = 0;

  constructor(readonly onApply: (write: AppliedWrite) => void) {}

  /** The last write to a register. */
  get(register: number): AppliedWrite {
    return this.#registers[register]!;
  }

  apply(command: Uint8Array, { index, nowMs }: CommandContext): Uint8Array {
    if (nowMs < this.#clockMs) throw new Error("the log's clock went back");
    this.#clockMs = nowMs;
    const id = new DataView(command.buffer, command.byteOffset).getUint32(0);
    const write = { id, index };
    this.#registers[command[4]!] = write;
    this.onApply(write);
    const answer = new Uint8Array(4);
    new DataView(answer.buffer).setUint32(0, index);
    return answer;
  }

  *save(): Iterable<Uint8Array> {
    yield new TextEncoder().encode(JSON.stringify(this.#registers));
  }

  restore(state: Uint8Array): void {
    this.#registers = JSON.parse(new TextDecoder().decode(state)) as AppliedWrite[];
  }
}
