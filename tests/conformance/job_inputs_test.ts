// What a queue accepts as ids, keys, delays, cron patterns and data under a schema.

import type { JobOptions, JobSchema, QueueHandle } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { connectTo, withClient } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { RawConnection } from "./raw_client.ts";

const WAIT = { timeoutMs: 30_000 };

testsOnOneBroker("job inputs", { durable: true }, {
  "an integer id or key equals its decimal string": withClient(async (client) => {
    const queue = client.queue("events");
    assertEquals((await queue.add("a", { id: 42, key: 0 })).id, "42");
    const again = await queue.addMany([{ data: "b", id: "42" }, { data: "c", id: 42n }]);
    assertEquals(again.map(({ duplicate }) => duplicate), [true, true]);
    const { id, key, data } = (await queue.job(42).info())!;
    assertEquals([id, key, data], ["42", "0", "a"]);
    await queue.schedule("yearly", { cron: "0 0 1 1 *" }, "d", { key: 7 });
    for (const id of [NaN, 0.5, 2 ** 53]) {
      await assertRejects(() => queue.add("e", { id }), InvalidArgumentError, "safe integer");
    }
  }),

  "text keeps a leading U+FEFF, and JSON may start with one": withClient(async (client) => {
    const [queue, stream, text] = [client.queue("events"), client.stream("events"), "\uFEFF1"];
    await stream.publish(text, { headers: { a: text } });
    const record = (await stream.read()).records[0]!;
    assertEquals([record.text(), record.header("a"), record.json()], [text, text, 1]);
    assertEquals((await queue.claim()).map(({ data }) => data), [1]);
    assertEquals((await (await queue.add(2, { key: text })).info())!.key, text);
    await client.cache("sessions").put(text, text);
    assertEquals(await client.cache("sessions").getText(text), text);
  }),

  "a codec may reuse its buffer, and decodes empty data too": withClient(async (client) => {
    const buffer = new Uint8Array(2);
    const codec = {
      encode: (value: unknown) => {
        buffer.set(value as number[]);
        return buffer.subarray(0, (value as number[]).length);
      },
      decode: (bytes: Uint8Array) => [...bytes],
    };
    const [queue, values] = [client.queue("events", { codec }), [[1, 2], [3], []]];
    const jobs = await Promise.all(values.map((value) => queue.add(value)));
    assertEquals((await jobs[2]!.info())!.data, []);
    assertEquals((await queue.claim({ max: 3 })).map(({ data }) => data), values);
  }),

  "a negative delay is due at once": withClient(async (client) => {
    const queue = client.queue("events");
    assertEquals((await (await queue.add(1, { delayMs: -3.5 })).info())?.state, "waiting");
    assertEquals((await client.stream("events").publish("2", { delayMs: -1 })).offset, 1n);
    const replacing = await queue.add(3, { id: "x", delayMs: -1, replace: true });
    await using _worker = queue.work(({ data }) => data);
    assertEquals(await replacing.result(WAIT), 3);
  }),

  "AWS cron syntax is refused by client and broker": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    await using connection = await RawConnection.connect(broker);
    const queue = client.queue("events");
    const remedies = { "0 12 * * ? *": '"0 12 * * *"', "0/5 8 ? * MON *": '"0/5 8 * * MON"' };
    for (const [cron, remedy] of Object.entries(remedies)) {
      await assertRejects(() => queue.schedule("s", { cron }, 1), InvalidArgumentError, remedy);
      const { stream } = await connection.authenticated();
      const shard = { tenant_id: broker.tenant, namespace, stream: "events", shard: 0 };
      const put = { request_id: 1, name: "s", rule: { cron }, job: { payload: "" } };
      const { message } = await stream.ask({ type: "deno.schedule_put", ...shard, ...put });
      assert(String(message).includes(remedy), String(message));
    }
    for (const cron of ["0 12 * * * *", "0 0 12 * * ?", "0 0 12 ? * MON", "0 0 12 * * ? *"]) {
      await queue.schedule("s", { cron }, 1);
    }
  },

  "data that would fail its schema after encoding is refused": withClient(async (client) => {
    const rows: [z.ZodType, unknown][] = [
      [z.object({ at: z.date() }), { at: new Date(0) }],
      [z.array(z.string().optional()).refine(() => Promise.resolve(true)), ["a", undefined]],
    ];
    for (const [schema, data] of rows) {
      const queue = client.queue("events", { schema });
      await assertRejects(() => queue.add(data), InvalidArgumentError, "after encoding");
      const schedule = () => queue.schedule("s", { everyMs: 1000 }, data);
      await assertRejects(schedule, InvalidArgumentError, "after encoding");
    }
    assertEquals((await client.queue("events").counts()).waiting, 0);
  }),

  "add takes the schema's input, and the handler gets its output": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    const at = z.iso.datetime().transform((text) => new Date(text));
    const schema = z.object({ at, tries: z.number().default(3) });
    const queue = client.namespace(namespace).queue("events", { schema });
    await using _worker = queue.work(({ data }) => data.at.getTime() + data.tries);
    assertEquals(await (await queue.add({ at: "1970-01-01T00:00:01Z" })).result(WAIT), 1003);
    // @ts-expect-error: neither the input nor the output
    await assertRejects(() => queue.add({ at: 1 }), InvalidArgumentError);

    // These declarations only have to compile.
    type Data = z.output<typeof schema>;
    client.queue<Data, number>("events", { schema }) satisfies QueueHandle<Data, number>;
    client.queue<Data>("events", { schema }) satisfies QueueHandle<Data>;
    type Named = QueueHandle<Data, number, Data | z.input<typeof schema>>;
    client.queue<typeof schema, number>("events", { schema }) satisfies Named;
    const named = client.namespace(namespace).queue<typeof schema, number>("events", { schema });
    const _add = () => named.add({ at: "1970-01-01T00:00:01Z" });
    const _declared: QueueHandle<Data, number> = client.queue("events", { schema });
    const _id = (options: JobOptions): string | undefined => options.id;
  },

  "claim applies the schema, and skips the jobs that fail it": withClient(async (client) => {
    const queue = client.queue("events", { schema: z.object({ at: z.coerce.date() }) });
    const invalid = await client.queue("events").add({ at: "no date" });
    await client.stream("events").publish("not JSON");
    await queue.add({ at: new Date(0) });
    assertEquals((await queue.claim()).map(({ data }) => data), [{ at: new Date(0) }]);
    assertEquals([(await invalid.info())!.attempts, (await queue.counts()).dead], [1, 2]);
  }),

  "a validator that throws in the worker is a failed attempt": withClient(async (client) => {
    let calls = 0;
    const validate = (value: unknown) => {
      if (++calls === 1) throw new Error("the database is down");
      return calls === 2 ? Promise.reject(new Error("still down")) : { value };
    };
    const schema: JobSchema<unknown> = { "~standard": { validate } };
    const job = await client.queue("events").add(1);
    const queue = client.queue("events", { schema });
    await using _worker = queue.work(({ attempts }) => attempts, { retry: { baseMs: 1 } });
    assertEquals(await job.result(WAIT), 3);
  }),
});
