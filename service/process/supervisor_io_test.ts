// A launcher reaches its child without the signals of the operating system.

import { assertEquals } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { Child } from "./supervisor.ts";

const SERVER = `import { ProcessRequests } from "${import.meta.resolve("./process_requests.ts")}";
new ProcessRequests(true).handle({
  reload: () => console.log("reload"),
  stop: (cause) => (console.log(cause), Deno.exit(0)),
});`;

Deno.test("a child gets reload and stop requests in order, also while it starts", async () => {
  await using folder = await temporaryFolder();
  await Deno.writeTextFile(`${folder.path}/server.js`, SERVER);
  const args = ["run", "--no-config", `${folder.path}/server.js`];
  const child = new Child(args, {}, { stdout: "piped" });
  child.process.kill = () => {
    throw new TypeError("Invalid signal");
  };
  for (const signal of ["SIGHUP", "SIGHUP", "SIGTERM"] as const) child.signal(signal);
  assertEquals(await new Response(child.process.stdout).text(), "reload\nreload\nSIGTERM\n");
  assertEquals((await child.status).code, 0);
  child.signal("SIGTERM");
});
