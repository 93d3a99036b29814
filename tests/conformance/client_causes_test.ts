// This repository's client learns why a record was dead-lettered and that a value expired. Both
// survive a broker restart.

import { assertEquals } from "@std/assert";
import type { CacheWatch, FelixClient } from "@felix/client";
import { connectTo, withClient } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

function lettersOf(client: FelixClient): Promise<string[]> {
  const letters = client.group("events", "jobs").readDeadLetters();
  return Array.fromAsync(
    letters,
    ({ text, attempts, reason }) => `${text()} ${attempts} ${reason}`,
  );
}

async function untilExpiry(watch: CacheWatch): Promise<(string | null)[]> {
  const texts = [];
  while (texts.length < 4) {
    const item = await watch.next({ timeoutMs: 20_000 });
    if (item?.type === "change") texts.push(item.expired ? "expired" : item.text());
  }
  return texts;
}

testsOnOneBroker("the client reports why a record or value was removed", { durable: true }, {
  "dead letters have payload, attempts and reason": async (broker, namespace) => {
    using _warnings = captureWarnings(DEAD);
    await using client = await connectTo(broker, { namespace });
    const jobs = client.group("events", "jobs");
    await client.stream("events").publishBatch(["a", "b", "c"]);
    const [a, b, c] = await jobs.poll({ maxRecords: 3 });
    const reason = "1:\u001f\n".padEnd(300, "x");
    await a!.deadLetter({ reason });
    await b!.deadLetter({ reason: "at first" });
    let attempts = 0;
    for (let claim = c; claim !== undefined; [claim] = await jobs.poll({ waitMs: 0 })) {
      attempts = claim.attempts;
      await claim.nack();
    }
    await jobs.redrive(b!);
    const failed = Promise.withResolvers<void>();
    const worker = jobs.consume(() => {
      failed.resolve();
      throw new RangeError("odd");
    }, { retry: { maxAttempts: 1 } });
    await failed.promise;
    await worker.stop();
    const expected = [
      `a 1 ${reason.slice(0, 256)}`,
      "b 1 RangeError: odd",
      `c ${attempts} out of attempts`,
    ];
    assertEquals(await lettersOf(client), expected);
    await client.close();
    await broker.stop();
    await broker.restart();
    await using later = await connectTo(broker, { namespace });
    assertEquals(await lettersOf(later), expected);
    assertEquals((await later.stream("events").groups()).map(({ group }) => group), ["jobs"]);
  },

  "a dead letter keeps the error of its last allowed attempt": withClient(async (client) => {
    using _warnings = captureWarnings(DEAD);
    await client.stream("events").publish("job");
    for (const [expected, limit] of [[10, { maxAttempts: 10 }], [5, {}]] as const) {
      const group = client.group("events", `group-${expected}`);
      await using _worker = group.consume(({ attempts }) => {
        throw new Error(`run ${attempts}`);
      }, { retry: { maxMs: 1, ...limit } });
      const first = async () => (await Array.fromAsync(group.readDeadLetters()))[0];
      assertEquals((await poll(first, { what: "a dead letter" })).reason, `Error: run ${expected}`);
    }
  }),

  "listing dead letters returns all of them, across pages": withClient(async (client) => {
    const texts = Array.from({ length: 300 }, (_, at) => `${at}`);
    await client.stream("events").publishBatch(texts);
    const claims = await client.group("events", "jobs").poll({ maxRecords: 300 });
    await Promise.all(claims.map((claim) => claim.deadLetter()));
    assertEquals(await lettersOf(client), texts.map((text) => `${text} 1 set aside by a consumer`));
  }),

  "a watch distinguishes expiry from deletion, live and from the log": withClient(
    async (client) => {
      const sessions = client.cache("sessions");
      await using live = await sessions.watch({ key: "k" });
      await sessions.put("k", "a", { ttlMs: 600_000 });
      await sessions.delete("k");
      await sessions.put("k", "b", { ttlMs: 1 });
      assertEquals(await untilExpiry(live), ["a", null, "b", "expired"]);
      await using past = await sessions.watch({ key: "k", from: 0n });
      assertEquals(await untilExpiry(past), ["a", null, "b", "expired"]);
    },
  ),
});
