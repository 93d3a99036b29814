// Readers of one stream with subject filters, beside one without. Rule: through all faults and
// overflows, each sees exactly the plain reader's records that its filters match.

import type { FelixClient, StreamHandle, SubscribeOptions } from "@felix/client";
import { CursorError } from "@felix/client/errors";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { type SimulatedCluster, TAGGED } from "../cluster.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const SUBJECTS = ["eu.1.paid", "eu.1.sent", "eu.2.paid", "us.1.paid", "us", "us.2.paid.late"];
/** Every reader's filters match it, so all have caught up once they have seen it. */
const LAST = "last";
/** A reader's options, and the subjects that it must see. */
type Selection = readonly [SubscribeOptions, RegExp];
const SELECTIONS: readonly Selection[] = [
  [{}, /./],
  [{ subjects: ["*.*.paid", "eu.1.*", LAST] }, /^(\w+\.\d\.paid|eu\.1\.\w+|last)$/],
  [{ subjects: ["rare", LAST] }, /^(rare|last)$/],
  [{ subjects: ["us.>", LAST], queueCapacity: 1, buffer: { maxEvents: 1 } }, /^(us\..+|last)$/],
];

interface Reader {
  readonly wanted: RegExp;
  /** Offset, subject and payload of each event. */
  readonly seen: (readonly [bigint | null, string, string])[];
  hasEnded: boolean;
}

export class FilteredReaders {
  /** Signs of lost records. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #stream: StreamHandle;
  readonly #readers: Reader[] = [];
  #values = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#stream = client.stream(TAGGED);
  }

  async start(): Promise<void> {
    for (const selection of SELECTIONS) await this.#open(selection);
  }

  /** Publishes a few batches in quick succession, which can overflow the shortest queue. */
  async step(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const some = <T>(make: () => T) => Array.from({ length: 1 + random.below(4) }, make);
    const record = () => ({
      subject: random.chance(0.01) ? "rare" : random.pick(SUBJECTS),
      payload: `v${this.#values++}`,
    });
    const send = async () => {
      await sleep(random.below(6));
      await this.#stream.publishBatch(some(record), { timeoutMs: CALL_MS }).catch(ignoreFailedCall);
    };
    await Promise.all(some(send));
  }

  /** Adds a reader that replays the whole log, and compares all of them with the plain one. */
  async finish(): Promise<void> {
    await this.#open(SELECTIONS[1]!);
    const last = () => this.#stream.publish("", { subject: LAST, timeoutMs: CALL_MS });
    await eventually("no publish with a subject", () => last().then(() => null));
    const endOf = ({ seen }: Reader) => seen.findIndex(([, subject]) => subject === LAST);
    await eventually("a reader with filters is stuck", () => {
      const stuck = this.#readers.find((reader) => !reader.hasEnded && endOf(reader) < 0);
      return stuck === undefined ? null : `${stuck.wanted} after ${stuck.seen.at(-1)}`;
    });
    if (this.#readers.some(({ hasEnded }) => hasEnded)) return;
    const [plain, ...filtered] = this.#readers.map((each) => each.seen.slice(0, endOf(each) + 1));
    for (const [index, seen] of filtered.entries()) {
      const { wanted } = this.#readers[index + 1]!;
      const expected = plain!.filter(([, subject]) => wanted.test(subject));
      const at = expected.findIndex((event, at) => `${event}` !== `${seen[at]}`);
      if (at >= 0) {
        this.problems.push(`the reader of ${wanted} got ${seen[at]}, not ${expected[at]}`);
      }
    }
  }

  async #open([options, wanted]: Selection): Promise<void> {
    const reader: Reader = { wanted, seen: [], hasEnded: false };
    const from = { ...options, start: "earliest", resumeDeadlineMs: Infinity } as const;
    const { scheduler } = this.#cluster;
    await eventually("no subscription with filters", async () => {
      const subscription = await this.#stream.subscribe(from);
      const read = async () => {
        for await (const event of subscription) {
          reader.seen.push([event.offset, event.subject!, event.text()]);
          if (options.buffer && scheduler.random.chance(0.05)) await sleep(1000);
        }
      };
      read().catch((error) => error).then((error) => {
        reader.hasEnded = true;
        const what = `the reader of ${wanted} ended: ${error}`;
        if (error instanceof CursorError) this.problems.push(what);
        else scheduler.violated(what);
      });
      return null;
    });
    this.#readers.push(reader);
  }
}
