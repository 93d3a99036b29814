// Metadata in the memory of one process, for tests and throwaway clusters: the same state machine,
// without a log.

import type { Command } from "../state/command.ts";
import type { Metadata } from "../state/metadata.ts";
import { encodeCommand, MetadataMachine } from "../state/metadata_machine.ts";
import { answerOf } from "./answer.ts";
import { StoreUnavailable } from "./metadata_store.ts";
import type { MetadataStore } from "./metadata_store.ts";

/** A store that persists nothing. */
export class MemoryStore implements MetadataStore {
  readonly leads = true;
  readonly reign = 0;
  readonly notReady = null;
  readonly consensus = null;
  readonly metrics = "";
  answerAsLeader: MetadataStore["answerAsLeader"] = null;
  wallMs: MetadataStore["wallMs"];
  readonly #machine = new MetadataMachine();
  #index = 0;

  /** `nowMs`: wall clock. */
  constructor(nowMs: () => number) {
    this.wallMs = nowMs;
  }

  get state(): Metadata {
    return this.#machine.state;
  }

  write(command: Command): Promise<unknown> {
    const context = { index: ++this.#index, nowMs: this.wallMs(), level: this.#machine.level };
    const answer = this.#machine.apply(encodeCommand(command), context);
    return Promise.resolve(answer).then(answerOf);
  }

  async askLeader(question: Uint8Array): Promise<Uint8Array> {
    if (this.answerAsLeader === null) throw new StoreUnavailable("not ready yet");
    return await this.answerAsLeader(question);
  }

  barrier(): Promise<void> {
    return Promise.resolve();
  }

  watch(listener: () => void): () => void {
    return this.#machine.watch(listener);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
