// The latest errors of the records that have blocked an ordered group for longest, for operators.
// They are only in memory: such a record soon fails again under a new leader.

const MAX_RECORDS = 32;
const MAX_LENGTH = 256;

export class LastErrors {
  readonly #isFinished: (offset: number) => boolean;
  #errors: Map<number, string> | undefined;

  constructor(isFinished: (offset: number) => boolean) {
    this.#isFinished = isFinished;
  }

  note(offset: number, text: string): void {
    const errors = this.#errors ??= new Map();
    for (const known of errors.keys()) if (this.#isFinished(known)) errors.delete(known);
    if (errors.size < MAX_RECORDS || errors.has(offset)) {
      errors.set(offset, text.slice(0, MAX_LENGTH).toWellFormed());
    }
  }

  of(offset: number): { error: string } | undefined {
    const error = this.#errors?.get(offset);
    return error === undefined ? undefined : { error };
  }
}
