// `deno task test-releases`: runs the conformance tests, examples and generated handlers of the
// last two releases, taken from git, against today's servers, with that release's client and with
// today's. Rule: exactly the tests in `differences.ts` fail.

import { assert, assertEquals } from "@std/assert";
import { run } from "../../support/install.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { DIFFERENCES } from "./differences.ts";
import { installClient, unpack } from "./released_client.ts";

const ROOT = REPOSITORY_ROOT.pathname;
const HANDLERS = "tests/simulation/cluster/scenarios/programs_test.ts";
/** What is taken from the release. Its conformance tests run the examples of its guides. */
const TAKEN = [
  ...["tests/conformance", "tests/support", "tests/vectors", "tests/simulation/cluster/programs"],
  ...[HANDLERS, "examples", "docs", "README.md", "client/README.md"],
];
/** The examples that need only a broker. */
const EXAMPLES = "examples/quickstart_*.ts examples/jobs.mjs";

/** Fills `tree` with today's files, and a release's programs in place of today's. */
async function assemble(tree: string, release: string, hasOwnClient: boolean): Promise<void> {
  await run(
    ROOT,
    `git ls-files -z --cached --others --exclude-standard -- . ':!tests/conformance' |
       tar -c --null --ignore-failed-read -T - | tar -x -C '${tree}'`,
  );
  await unpack(release, hasOwnClient ? [...TAKEN, "'testing*'"] : TAKEN, tree);
  if (!hasOwnClient) return;
  const users = ["tests", "examples", "testing", "testing.ts"].map((path) => `${tree}/${path}`);
  await installClient(release, `${tree}/release`, users);
}

/** Runs the tests at `path`; returns their output, and the names of those that fail. */
async function failuresOf(tree: string, path: string) {
  const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--no-check", "-A", "--parallel", path],
    cwd: tree,
    env: { NO_COLOR: "1" },
  }).output();
  const output = new TextDecoder().decode(stdout);
  assert(/^(?:ok \| [1-9]|FAILED \| )/m.test(output), output + new TextDecoder().decode(stderr));
  const list = /^ FAILURES $([^]*?)^FAILED \|/m.exec(output)?.[1] ?? "";
  const names = list.split("\n").filter(Boolean).map((line) => line.replace(/ => \S+$/, ""));
  return { names, errors: /^ ERRORS $([^]*?)^ FAILURES $/m.exec(output)?.[1] ?? "" };
}

const released = await Deno.readTextFile(`${ROOT}tests/compatibility/released/releases.txt`);
for (const release of released.trim().split("\n").slice(-2)) {
  for (const hasOwnClient of [true, false]) {
    Deno.test(`${release} with ${hasOwnClient ? "its own" : "today's"} client`, async (context) => {
      await using folder = await temporaryFolder();
      const tree = folder.path;
      await assemble(tree, release, hasOwnClient);

      await context.step("examples", async () => {
        await using broker = await DevBroker.start({ durable: true, launcher: true });
        const deno = `FELIX_DEV_FILE='${broker.state}/dev.json' '${Deno.execPath()}'`;
        await run(tree, `for example in ${EXAMPLES}; do ${deno} run -A "$example"; done`);
      });

      await context.step("generated handlers", async () => {
        const { names, errors } = await failuresOf(tree, HANDLERS);
        assertEquals(names, [], errors);
      });

      await context.step("conformance", async () => {
        const { names, errors } = await failuresOf(tree, "tests/conformance");
        const expected = DIFFERENCES
          .filter((each) => each.release === release && !(each.isInClient && hasOwnClient))
          .map(({ test }) => test);
        const failed = names.map((name) => expected.find((test) => name.endsWith(test)) ?? name);
        assertEquals(failed.sort(), expected.sort(), errors);
      });
    });
  }
}
