// The simulation's state machine: a few registers, each holding its last write. Every write has a
// unique id, so that applying one twice is detected.

import type { CommandContext, StateMachine } from "@felix/raft";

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
  /** Index of the write's log entry. */
  readonly index: number;
}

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
