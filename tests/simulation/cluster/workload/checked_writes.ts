// Publishers that repeat their ids, and rivals that append to the same entities with `ifUnchanged`.
// Rules: an id is stored once, at the offset of all its answers; an entity's versions count up
// without a repeat; a refused append is not stored, and has had a rival.

import type { FelixClient, PublishResult, StoredRecord, StreamHandle } from "@felix/client";
import { OffsetMismatchError, type PublishManyError } from "@felix/client/errors";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { CHECKED, type SimulatedCluster } from "../cluster.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const ENTITIES = ["entities.a", "entities.b", "entities.c"];
/** The window outlasts a run and its clock jumps. */
const ONCE = { dedupeMs: 365 * 86_400_000, timeoutMs: CALL_MS };

interface Written {
  readonly id: string;
  readonly version?: number;
}

export class CheckedWrites {
  /** Signs of lost records. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #streams: readonly StreamHandle[];
  readonly #answers: (readonly [id: string, place: string])[] = [];
  readonly #refused: (Written & { readonly subject: string })[] = [];
  #rows = 0;
  #appends = 0;

  constructor(cluster: SimulatedCluster, clients: readonly FelixClient[]) {
    this.#cluster = cluster;
    this.#streams = clients.map((client) => client.stream(CHECKED));
  }

  /** Publishes a new row, a recent one and any earlier one, through every client at once. */
  async relay(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const newest = this.#rows++;
    const rows = [newest, Math.max(0, newest - random.below(4)), random.below(newest + 1)];
    await Promise.all(this.#streams.map((stream) => this.#publishRows(stream, rows)));
  }

  /** Every client reads an entity, and appends its next version. */
  async compete(): Promise<void> {
    await Promise.all(this.#streams.map((stream) => this.#append(stream).catch(ignoreFailedCall)));
  }

  /** Publishes all rows once more, and checks the log. */
  async finish(): Promise<void> {
    const stream = this.#streams[0]!;
    const rows = [...Array(this.#rows).keys()];
    await eventually("no publish with ids", () => this.#publishRows(stream, rows));
    await eventually("no conditional publish", () => this.#append(stream).then(() => null));
    await eventually("the checked records cannot be read", async () => {
      this.#check((await stream.read({ last: Infinity })).records);
      return null;
    });
  }

  #check(records: readonly StoredRecord[]): void {
    const places = new Map<string, string>();
    const versions = new Map<string | undefined, number>();
    for (const record of records) {
      const { id, version } = record.json<Written>();
      if (places.has(id)) this.problems.push(`the id ${id} is stored twice`);
      places.set(id, `${record.shard}@${record.offset}`);
      if (version === undefined) continue;
      const before = versions.get(record.subject) ?? 0;
      versions.set(record.subject, version);
      if (version !== before + 1) {
        this.problems.push(`${record.subject} has version ${version} after ${before}`);
      }
    }
    for (const [id, place] of this.#answers) {
      if (places.get(id) !== place) {
        this.problems.push(`${id} is at ${places.get(id)}, not ${place}`);
      }
    }
    for (const { id, subject, version = 0 } of this.#refused) {
      if (places.has(id)) this.problems.push(`${id} was refused, but is stored`);
      if (version > (versions.get(subject) ?? 0)) this.problems.push(`${id} had no rival`);
    }
    const counts = `${places.size} ids, ${this.#answers.length} answers`;
    this.#cluster.scheduler.trace("checked", `${counts}, ${this.#refused.length} refusals`);
  }

  /** Returns why a row has failed, or `null`. */
  async #publishRows(stream: StreamHandle, rows: readonly number[]): Promise<string | null> {
    const records = rows.map((row) => {
      const id = `row${row}`;
      return { id, subject: `rows.${row % 3}`, payload: JSON.stringify({ id }) };
    });
    const results: readonly PromiseSettledResult<PublishResult>[] = await stream.publishMany(
      records,
      ONCE,
    ).catch((error: Error) => {
      // By shape, because this module also loads with the last release's client.
      if ("outcomes" in error) return (error as PublishManyError).outcomes;
      throw error;
    });
    for (const [at, result] of results.entries()) {
      if (result.status === "fulfilled") this.#answered(records[at]!.id, result.value);
      else ignoreFailedCall(result.reason);
    }
    return results.find((result) => result.status === "rejected")?.reason.message ?? null;
  }

  async #append(stream: StreamHandle): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const subject = random.pick(ENTITIES);
    const subjects = [subject];
    const page = await stream.read({ subjects, last: 1, timeoutMs: CALL_MS });
    const id = `append${this.#appends++}`;
    const version = (page.records[0]?.json<Written>().version ?? 0) + 1;
    const once = random.chance(0.5) ? { id, ...ONCE } : { timeoutMs: CALL_MS };
    const options = { subject, ifUnchanged: { subjects, since: page.checkpoint }, ...once };
    try {
      this.#answered(id, await stream.publish(JSON.stringify({ id, version }), options));
    } catch (error) {
      if (!(error instanceof OffsetMismatchError)) throw error;
      this.#refused.push({ id, subject, version });
    }
  }

  #answered(id: string, { shard, offset }: PublishResult): void {
    this.#answers.push([id, `${shard}@${offset}`]);
  }
}
