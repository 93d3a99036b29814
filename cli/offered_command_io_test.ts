// A command that Felix offers for pasting acts on what was shown, a question says where it acts,
// and no name controls the terminal.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { offeredCommand } from "@felix/wire/internal";
import { fails, felixIn } from "../tests/support/felix_command.ts";
import { temporaryFolder } from "../tests/support/temporary_folder.ts";
import { Call } from "./call.ts";
import { parseCommandLine } from "./command_line.ts";
import { COMMANDS } from "./commands.ts";
import { FlagValues } from "./flags.ts";
import type { CommandHost } from "./host.ts";
import { withPlace } from "./output/text.ts";
import { visible } from "./output/visible_text.ts";
import { terminalHost } from "./terminal.ts";

const NAMES = [
  "a b",
  "it's $(echo x) `echo y`",
  "-x",
  "--yes",
  "",
  "=a",
  "é*",
  "a'\x1b[2J\u202e\n",
];

Deno.test("a shell and then the command read every offered name back exactly", async () => {
  for (const name of NAMES) {
    const offered = offeredCommand(["group", "delete", name, name, { namespace: name }]);
    assertEquals(visible(offered), offered);
    const script = `felix() { printf '%s\\0' "$@"; }; ${offered}`;
    const { stdout } = await new Deno.Command("bash", { args: ["--posix", "-c", script] }).output();
    const words = new TextDecoder().decode(stdout).split("\0").slice(0, -1);
    const parsed = parseCommandLine(COMMANDS, words);
    const read = "args" in parsed && [...parsed.args, parsed.flags.text("namespace")];
    assertEquals(read, [name, name, name], offered);
  }
});

Deno.test("an offered command keeps the flags that say where the call acts, but no token", () => {
  const given = { context: "my prod", tenant: "t", namespace: "n", token: "secret", alpn: "" };
  const call = new Call({} as CommandHost, [], new FlagValues(Object.entries(given)));
  assertEquals(
    call.offer(["stream", "delete", "a", { namespace: "shown" }]),
    "felix --context 'my prod' stream delete a --tenant t --alpn --namespace shown",
  );
  assertEquals(
    withPlace("run felix shard abandon 'a felix b/0', or felix server", "felix --context c"),
    "run felix --context c shard abandon 'a felix b/0', or felix server",
  );
});

Deno.test("a question before a deletion names the cluster and the namespace", async () => {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path, {
    FELIX_BROKERS: "127.0.0.1:1",
    FELIX_CONTROLPLANE_URL: "http://127.0.0.1:2",
    FELIX_AUTH_TENANT: "t1",
    FELIX_AUTH_TOKEN: "token",
  });
  const places = {
    "queue drain a -n staging": "127.0.0.1:1, namespace t1/staging",
    "stream trim a 1": "127.0.0.1:1, namespace t1/default",
    "stream delete a -n staging": "http://127.0.0.1:2, namespace t1/staging",
    "shard abandon t2/other/a/0": "http://127.0.0.1:2, namespace t2/other",
    "tenant delete a": "http://127.0.0.1:2, tenant a",
    "namespace delete a": "http://127.0.0.1:2, tenant t1",
  };
  for (const [line, place] of Object.entries(places)) {
    assertStringIncludes(await fails(felix, 2, line), `Cluster ${place}: `);
  }
});

Deno.test("output that no command escapes still has no control character", async () => {
  await using folder = await temporaryFolder();
  const line = `cluster init --hosts 127.0.0.1 --out ${folder.path}/a\x1bb`;
  const { out } = await felixIn(folder.path)(line);
  assertStringIncludes(out, "a\\x1bb/admin holds");
  assertEquals(out.includes("\x1b"), false);
});

Deno.test("job create says where its JSON is wrong", async () => {
  await using folder = await temporaryFolder();
  const { err } = await felixIn(folder.path)("job create mail", '{\n"a": 1,\n}');
  assertStringIncludes(err, "line 3 column 1");
});

Deno.test("a file with settings has a limit", async () => {
  await using folder = await temporaryFolder();
  await Deno.writeFile(`${folder.path}/token`, new Uint8Array(4 * 2 ** 20 + 1));
  const refusal = await terminalHost().readFile(`${folder.path}/token`).catch(String);
  assertStringIncludes(String(refusal), "limit of 4.0 MiB");
});
