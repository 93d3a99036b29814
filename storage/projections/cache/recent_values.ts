// Copies of the values that the logs with a compact index have committed last. A job's entry is
// often read moments after it was written, and then needs no read of the disk. The memory is fixed:
// new values overwrite the oldest. Rule: a read returns exactly the bytes that were added, or none.

/** The bytes of the ring. A value may take an eighth of it. */
export const RING_BYTES: number = 1024 * 1024;
const MAX_VALUE_BYTES = RING_BYTES / 8;
/** Each record has one possible slot, in which a later record may replace it. */
const SLOTS = 4096;
/** The numbers in a slot. */
const FIELDS = 4;
const LOG = 0;
const OFFSET = 1;
const POSITION = 2;
const LENGTH = 3;
/** Odd, so that logs at the same offset have different slots. */
const SLOTS_BETWEEN_LOGS = 1567;

/** The recent values of many logs, by the offsets of their records. */
export class RecentValues {
  #ring: Uint8Array | undefined;
  #slots: Float64Array | undefined;
  /** The bytes that have passed through the ring. A value's position is this count at its start. */
  #end = 0;
  #logs = 0;

  /** A number for a log that has just been opened. */
  nextLog(): number {
    return ++this.#logs;
  }

  /** Copies the value of the committed record at `offset`, unless it is large. */
  add(log: number, offset: number, value: Uint8Array): void {
    if (value.length > MAX_VALUE_BYTES) return;
    const ring = this.#ring ??= new Uint8Array(RING_BYTES);
    const slots = this.#slots ??= new Float64Array(SLOTS * FIELDS);
    const freeBytes = RING_BYTES - this.#end % RING_BYTES;
    if (value.length > freeBytes) this.#end += freeBytes;
    ring.set(value, this.#end % RING_BYTES);
    const at = slotOf(log, offset);
    slots[at + LOG] = log;
    slots[at + OFFSET] = offset;
    slots[at + POSITION] = this.#end;
    slots[at + LENGTH] = value.length;
    this.#end += value.length;
  }

  /** A copy of the value of the record at `offset`; `undefined` if it is not here. */
  get(log: number, offset: number): Uint8Array | undefined {
    const slots = this.#slots;
    const at = slotOf(log, offset);
    if (slots?.[at + LOG] !== log || slots[at + OFFSET] !== offset) return undefined;
    const position = slots[at + POSITION]!;
    if (this.#end - position > RING_BYTES) return undefined;
    const start = position % RING_BYTES;
    return this.#ring!.slice(start, start + slots[at + LENGTH]!);
  }
}

function slotOf(log: number, offset: number): number {
  return (offset + log * SLOTS_BETWEEN_LOGS) % SLOTS * FIELDS;
}
