// Prepares the next fetch of a consumer that is behind, while it handles the previous response
// (spec/kafka.md §5). Consumers have one fetch per broker in flight, so broker and consumer would
// otherwise wait for each other. Rule: read-ahead never changes what a fetch returns.

import type { BrokerContext } from "../server/context.ts";
import type { Partition } from "./partition.ts";
import { PartitionRead, type ResponseBudget } from "./partition_read.ts";

const MAX_CONNECTION_BYTES = 4 * 1024 * 1024;
/** Nothing is read ahead while the listener holds this much in responses. */
const MAX_LISTENER_BYTES = 64 * 1024 * 1024;
const KEEP_MS = 2000;

/** Returns a matching prefetched read that fits in `budget`, and deducts its size from `budget`. */
export type Prepared = (read: PartitionRead, budget: ResponseBudget) => PartitionRead | undefined;

/** The state that all connections of the Kafka listener share. */
interface Listener {
  readonly broker: BrokerContext;
  responseBytes: number;
}

export class ReadAhead {
  readonly #listener: Listener;
  #planned: PartitionRead[] = [];
  /** The reads that were started. They are complete once `#filling` resolves. */
  #reads = new Map<Partition | null, PartitionRead>();
  #filling: Promise<void> = Promise.resolve();
  /** Bytes reserved for `#reads`: the most that they can hold. */
  #bytes = 0;
  #dueMs = Infinity;

  constructor(listener: Listener) {
    this.#listener = listener;
  }

  /** Plans to prefetch the next records of each partition whose read a size limit cut short. */
  plan(reads: readonly PartitionRead[]): void {
    this.#planned = reads.flatMap(({ continuation: fetchOffset, wanted, partition }) =>
      fetchOffset === null ? [] : new PartitionRead({ ...wanted, fetchOffset }, partition!)
    );
  }

  /** Starts the planned reads. Call it after the response is written, so as not to delay that. */
  start(): void {
    const listener = this.#listener;
    if (this.#planned.length === 0) return;
    for (const read of this.#planned.splice(0)) {
      const bytes = read.wanted.partitionMaxBytes;
      const fits = bytes > 0 && this.#bytes + bytes <= MAX_CONNECTION_BYTES &&
        listener.responseBytes + bytes <= MAX_LISTENER_BYTES;
      if (!fits) continue;
      this.#bytes += bytes;
      listener.responseBytes += bytes;
      const reads = this.#reads.set(read.partition, read);
      // Discard a failed read: the next fetch reads again and reports the failure itself.
      this.#filling = this.#filling.then(() =>
        read.fill({ bytes, isEmpty: false }, listener.broker)
      )
        .catch(() => void reads.delete(read.partition));
    }
    this.#dueMs = listener.broker.nowMs() + KEEP_MS;
  }

  /** Waits for the prefetched reads, then gives the next fetch a function to look them up. */
  async take(): Promise<Prepared> {
    const reads = this.#reads;
    this.#planned = [];
    await this.#filling;
    this.discard();
    return ({ partition, wanted }, budget) => {
      const read = reads.get(partition);
      reads.delete(partition);
      const isUsable = read !== undefined && read.count > 0 && read.sizeBytes <= budget.bytes &&
        read.wanted.fetchOffset === wanted.fetchOffset &&
        read.wanted.partitionMaxBytes === wanted.partitionMaxBytes &&
        wanted.fetchOffset >= partition!.start;
      if (!isUsable) return undefined;
      budget.bytes -= read.sizeBytes;
      budget.isEmpty = false;
      return read;
    };
  }

  /** Discards prefetched reads that the consumer has not fetched in time. */
  sweep(nowMs: number): void {
    if (nowMs > this.#dueMs) this.discard();
  }

  /** Discards all prefetched reads and releases their bytes. */
  discard(): void {
    this.#planned = [];
    this.#dueMs = Infinity;
    if (this.#bytes === 0) return;
    this.#reads = new Map();
    this.#listener.responseBytes -= this.#bytes;
    this.#bytes = 0;
  }
}
