// Reloading the catalog file while its streams are in use.

import { assertEquals } from "@std/assert";
import { createLog } from "@felix/service";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { ListedCatalog } from "../catalog/catalog.ts";
import { reloadCatalog } from "./catalog_reload.ts";

const ONE = "tenants: [{ id: t1, namespaces: [{ name: ns, streams: [{ name: orders }] }] }]\n";

Deno.test("a blank catalog file removes nothing; an explicit empty list does", async () => {
  await using folder = await temporaryFolder();
  const path = `${folder.path}/catalog.yml`;
  const catalog = new ListedCatalog({ streams: {}, cacheMemoryBytes: 1024 });
  const lines: string[] = [];
  const write = (line: string) => lines.push(line);
  const log = createLog({ component: "broker", filter: "error", format: "json", write });
  const streamsAfter = async (text: string) => {
    await Deno.writeTextFile(path, text);
    await reloadCatalog({ catalogFile: path, durableStorageDir: null }, catalog, log);
    return catalog.streams.list().length;
  };
  assertEquals(await streamsAfter(ONE), 1);
  assertEquals([await streamsAfter(""), await streamsAfter("# all gone\n")], [1, 1]);
  assertEquals(lines.map((line) => JSON.parse(line).code), ["empty_catalog", "empty_catalog"]);
  assertEquals(await streamsAfter("tenants: []\n"), 0);
});
