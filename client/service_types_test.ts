// What a strict TypeScript service writes with the client must compile without a cast.

import { assert, assertEquals } from "@std/assert";
import * as errors from "./errors/classes.ts";
import * as felix from "./mod.ts";
import type { FelixClient, FelixEvent, HandlerJob } from "./mod.ts";

export async function bytesAreBodies(client: FelixClient, event: FelixEvent) {
  const pages = client.cache("pages");
  const { records } = await client.stream("events").read();
  const claims = await client.group("events", "views").poll();
  const page: Uint8Array<ArrayBuffer> = await pages.getOrSet("home", () => "page");
  return [
    page,
    new Response(await pages.get("home")),
    new Response(await pages.delete("home")),
    new Response((await pages.entry("home"))?.value),
    new Response((await pages.getMany(["home"])).get("home")),
    new Response((await pages.mirror({ prefix: "" })).get("home")),
    new Response((await client.stream("carts").state("total")).value),
    new Blob([...records, ...claims].map(({ payload }) => payload)),
    await crypto.subtle.digest("SHA-256", event.payload),
  ];
}

export function callbacksMayBeAsync(client: FelixClient, report: () => Promise<void>) {
  client.queue("mail").work(() => {}, { onError: async () => await report() });
  client.queue("mail").workBatch(() => {}, { onError: () => Promise.resolve("deadLetter") });
  client.group("events", "views").consume(() => {}, { onError: async () => await report() });
}

export function stepsHaveTheirContext(client: FelixClient) {
  const handle = (job: HandlerJob) => job.step("get", ({ signal }) => fetch("/", { signal }));
  client.queue("mail").work(handle, { steps: { attempts: 3 } });
  client.queue<string, number>("mail").work(
    (job) => job.step("count", ({ attempt }) => attempt),
    { steps: { attempts: 3, retryIf: (error) => error instanceof felix.TimeoutError } },
  );
}

Deno.test("the main entry point exports every error class", () => {
  for (const [name, errorClass] of Object.entries(errors)) {
    assertEquals(Reflect.get(felix, name), errorClass);
  }
  assert(new felix.ClosedError({ message: "", operation: "" }) instanceof felix.FelixError);
});
