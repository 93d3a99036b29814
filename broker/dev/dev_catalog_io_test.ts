// Creations that wait for the development catalog share one write and one reload.

import { assertEquals } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { DevCatalog, type Entry, namespaceIn } from "./dev_catalog.ts";

const SCOPE = { tenant: "t1", namespace: "default" };

/** Creates the entries at once; returns what became of each, and the number of reloads. */
async function createAll(entries: readonly Entry[]): Promise<[string[], number]> {
  await using folder = await temporaryFolder();
  const catalog = new DevCatalog(folder.path, null, false);
  await catalog.write();
  let reloads = 0;
  catalog.reloadBroker = () => Promise.resolve(void reloads++);
  const has = (name: string) =>
    namespaceIn(catalog.served(), SCOPE)?.streams?.some((entry) => entry.name === name);
  const outcomes = entries.map((entry) =>
    catalog.inSharedTurn(entry.name, async () => {
      if (has(entry.name)) return "exists";
      await catalog.change(SCOPE, (namespace) => void (namespace.streams ??= []).push(entry));
      return has(entry.name) ? "created" : "lost";
    }).catch(() => "refused")
  );
  return [await Promise.all(outcomes), reloads];
}

Deno.test("a hundred waiting creations reload the broker once", async () => {
  const entries = Array.from({ length: 100 }, (_, at) => ({ name: `topic-${at}` }));
  assertEquals(await createAll(entries), [Array(100).fill("created"), 1]);
});

Deno.test("the second creation of a name sees the first", async () => {
  const [outcomes] = await createAll([{ name: "a" }, { name: "b" }, { name: "a" }]);
  assertEquals(outcomes, ["created", "created", "exists"]);
});

Deno.test("a creation that the catalog refuses fails alone", async () => {
  const [outcomes] = await createAll([{ name: "a" }, { name: "b", shards: 0 }, { name: "c" }]);
  assertEquals(outcomes, ["created", "refused", "created"]);
});
