// The client runs in Node 20, which lacks newer built-ins such as iterator helpers. Type-checking
// it against the libraries in `node_20.json` finds every use of one.

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { REPOSITORY_ROOT } from "../repository.ts";

/**
 * A file that the client imports only types from, so it may use built-ins that Node 20 lacks. The
 * errors reported for it show that the check works.
 */
const NOT_LOADED = "transport/certificates/issue.ts";

Deno.test("the client uses no built-in that Node 20 lacks", async () => {
  const manifest = await Deno.readTextFile(new URL("client/deno.json", REPOSITORY_ROOT));
  const entries: Record<string, string> = JSON.parse(manifest).exports;
  const config = fileURLToPath(new URL("node_20.json", import.meta.url));
  const { stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["check", "--no-lock", "--config", config, ...Object.values(entries)],
    cwd: new URL("client/", REPOSITORY_ROOT),
    env: { NO_COLOR: "1" },
  }).output();
  const errors = new TextDecoder().decode(stderr).replaceAll(REPOSITORY_ROOT.href, "");
  const missing = errors.matchAll(/Property '(\w+)' does not exist[^]*?\n +at ([^:]+):/g);
  assertEquals(
    Array.from(missing, ([, name, file]) => `${file}: ${name}`),
    ["fromBase64", "toBase64", "toHex"].map((name) => `${NOT_LOADED}: ${name}`),
  );
});
