// What lasts in a stream: subscriptions, consumers, producers, ids and retention.

import type { GroupOptions } from "@felix/client";
import { sleep } from "../../../support/poll.ts";
import { failure } from "../answer.ts";
import { texts } from "../calls/row.ts";
import { END_MS, follow, keepWriting, LASTS_MS, orderOf, type Row, rowsOf } from "./row.ts";
import type { Scene } from "./row.ts";

/** Marks a consumer that has repeated no more records than it has lost claims. */
export const LOST_CLAIMS = ", apart from lost claims";

async function subscribed(scene: Scene, everyMs: number) {
  const seen: string[] = [];
  const events = await scene.stream.subscribe({ subjects: ["a"] });
  const state = follow(events, (event) => seen.push(event.text()));
  return [orderOf(seen, await keepPublishing(scene, everyMs)), state()];
}

async function consumed(scene: Scene, options: GroupOptions, handlerMs: number) {
  const seen: string[] = [];
  const attempts = new Set<number>();
  const worker = scene.client.group(scene.name, "g", options).consume(async (claim) => {
    seen.push(claim.text());
    attempts.add(claim.attempts);
    if (handlerMs > 0) await sleep(handlerMs);
  });
  const count = await keepPublishing(scene, 400);
  const distinct = [...new Set(seen)];
  const repeats = seen.length - distinct.length;
  const hasLostClaims = repeats > 0 && repeats <= worker.stats().staleClaims;
  return [hasLostClaims ? orderOf(distinct, count) + LOST_CLAIMS : orderOf(seen, count), attempts];
}

async function consumedSlowly({ stream, at }: Scene) {
  const runs: unknown[] = [];
  await stream.publish("x");
  stream.group("g").consume(async ({ attempts }, { signal }) => {
    await sleep(LASTS_MS);
    runs.push([attempts, signal.aborted]);
  });
  await at(END_MS);
  return [runs, (await stream.group("g").describe()).shards.map(({ lag }) => lag)];
}

function keepPublishing(scene: Scene, everyMs: number): Promise<number> {
  const stream = scene.other.stream(scene.name);
  const publish = (id: string) => stream.publish(id, { id, dedupeMs: END_MS, subject: "a" });
  return keepWriting(scene, everyMs, publish);
}

const RETENTION: Row = {
  name: "retentionMs, of a stream",
  kind: "stream",
  fields: { retention: { max_age_seconds: LASTS_MS / 1000 } },
  async run({ stream, when }) {
    await stream.publish("x");
    return await when(async () => (await stream.read()).records.length === 0);
  },
};

export const STREAM_ROWS: readonly Row[] = [
  RETENTION,
  ...rowsOf("stream", {
    "resumeDeadlineMs, of a busy subscription": (scene) => subscribed(scene, 400),
    "resumeDeadlineMs, of a quiet subscription": (scene) => subscribed(scene, LASTS_MS),
    "GroupHandle.consume": (scene) => consumed(scene, {}, 0),
    "GroupHandle.consume, in order": (scene) => consumed(scene, { ordered: "shard" }, 200),
    "GroupHandle.consume, of a slow record": consumedSlowly,
    async "GroupHandle.consume, of a slow record with a durable claim"(scene) {
      await scene.client.queue(scene.name, { group: "g" }).configure({ claims: "durable" });
      return await consumedSlowly(scene);
    },
    async "GroupHandle.delete, beside a busy consumer"({ stream, at }) {
      let seen = "";
      await stream.publishBatch(["a", "b"]);
      const worker = stream.group("g").consume(async (claim) => {
        seen += claim.text();
        if (seen !== "ab") return;
        await stream.group("g").delete();
        await sleep(LASTS_MS / 2);
      }, { concurrency: 1, prefetch: 0 });
      const end = await Promise.race([worker.done.catch(failure), at(END_MS)]);
      return [end, seen];
    },
    async "visibilityMs, of a group's claim"({ stream, when }) {
      await stream.publish("x");
      await stream.group("g").poll({ visibilityMs: LASTS_MS });
      return await when(async () => (await stream.group("g").poll({ waitMs: 0 })).length > 0);
    },
    async "delayMs, of a nack"({ stream, when }) {
      await stream.publish("x");
      const [claim] = await stream.group("g").poll();
      await claim!.nack({ delayMs: LASTS_MS });
      return await when(async () => (await stream.group("g").poll({ waitMs: 0 })).length > 0);
    },
    async "delayMs, of a publish"({ stream, now }) {
      await using events = await stream.subscribe();
      await stream.publish("x", { delayMs: LASTS_MS });
      return [(await events.next())?.text(), now()];
    },
    async "dedupeMs, of a publish"({ stream, when }) {
      const publish = () => stream.publish("x", { id: 1, dedupeMs: LASTS_MS });
      await publish();
      return await when(async () => !(await publish()).duplicate);
    },
    async "IdempotentProducer.publish"(scene) {
      const producer = await scene.stream.producer();
      const count = await keepWriting(scene, 3100, (text) => producer.publish(text));
      return orderOf(texts((await scene.stream.read()).records), count);
    },
  }),
];
