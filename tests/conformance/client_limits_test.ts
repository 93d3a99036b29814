// A request above one of the broker's size limits fails alone, as a refusal, while the requests
// around it on the same stream succeed (spec/wire.md §1.7).

import { assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";

const LIMITS = [
  { what: "frame", env: { FELIX_MAX_FRAME_BYTES: "65536" }, bytes: 70_000 },
  { what: "record", env: {}, bytes: 8 * 1024 * 1024 + 1 },
];

for (const { what, env, bytes } of LIMITS) {
  Deno.test(`a ${what} above the broker's limit fails alone`, async () => {
    await using broker = await DevBroker.start({ durable: true, env });
    await using client = await connectTo(broker);
    const [stream, cache] = [client.stream("events"), client.cache("sessions")];
    await using producer = await stream.producer();
    const writes: Record<string, (value: string) => Promise<unknown>> = {
      publish: (value) => stream.publish(value),
      producer: (value) => producer.publish(value),
      add: (value) => client.queue("events").add(value),
      ...what === "frame" && { put: (value) => cache.put("k", value) },
    };
    for (const [name, write] of Object.entries(writes)) {
      const outcomes = ["a", "x".repeat(bytes), "b"].map((value) =>
        write(value).then(() => "done", (error) => error.outcomeUnknown ? "unknown" : "refused")
      );
      assertEquals(await Promise.all(outcomes), ["done", "refused", "done"], name);
    }
  });
}
