// Runs the commands of examples/shop/README.md: against `felix dev` with traces, and against
// `felix server` with the credentials that the page creates.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { Shell, shellBlocks } from "../support/clusters/shell_page.ts";
import { freePortRange } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";

const ROOT = REPOSITORY_ROOT.pathname;
const SLOWLY = { deadlineMs: 120_000, everyMs: 200 };
const page = await Deno.readTextFile(`${ROOT}examples/shop/README.md`);
const [_start, requests, _tests, traced, setUp, processes] = shellBlocks(page)
  .map(({ code }) => code);
const DENO_FOLDER = Deno.execPath().replace(/\/[^/]*$/, "");

interface Span {
  readonly name: string;
  readonly traceId: string;
}

/** Makes the page's requests, and some bad ones. */
async function order(shell: Shell, port: number): Promise<void> {
  const status = async (path: string, body?: string) => {
    const response = await fetch(
      `http://127.0.0.1:${port}${path}`,
      body ? { method: "POST", body } : {},
    );
    await response.body?.cancel();
    return response.status;
  };
  await poll(() => status("/"), SLOWLY);
  const lines = requests!.replaceAll("localhost:8000", `127.0.0.1:${port}`).trim().split("\n");
  const [last, expected] = lines.pop()!.split(/ +# /);
  const answers = await shell.type(lines.map((line) => `${line} --noproxy '*' -sf`).join("\n"));
  assertMatch(answers, /"Sofa".*"duplicate":false.*"stored"/);
  await poll(async () => await shell.type(`${last} --noproxy '*' -sf`) === expected, SLOWLY);
  const refused = [
    status("/products/none"),
    status("/orders/none"),
    status("/orders/none/approval", '{"approved":true}'),
    status("/orders", '{"id":"a.>"}'),
    status("/orders", "{"),
  ];
  assertEquals(await Promise.all(refused), [404, 404, 404, 400, 400]);
}

/** Runs `use` while `commands` run, sends them SIGTERM, and returns all their lines, sorted. */
async function whileRunning(shell: Shell, commands: string[], use: () => Promise<void>) {
  const logs = commands.map(() => Deno.makeTempFileSync());
  const children = commands.map((command, at) => shell.leave(`exec env ${command}`, logs[at]!));
  const output = () => logs.map((log) => Deno.readTextFileSync(log)).join("");
  try {
    await use().catch((cause) => Promise.reject(new Error(output(), { cause })));
  } finally {
    for (const child of children) child.kill("SIGTERM");
    await Promise.all(children.map(({ status }) => status));
  }
  const lines = output().split("\n").filter((line) => !/^(Task |Listening on |$)/.test(line));
  for (const log of logs) Deno.removeSync(log);
  return lines.sort();
}

const ONE_ORDER = ["charged 120000 cents", "the API has stopped", "the worker has stopped"];

Deno.test("the shop runs against a development broker, and an order is one trace", async () => {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const spans: Span[] = [];
  const address = { hostname: "127.0.0.1", port: 0, onListen() {} };
  await using collector = Deno.serve(address, async (request) => {
    const { resourceSpans = [] } = await request.json();
    for (const { scopeSpans } of resourceSpans) {
      for (const scope of scopeSpans) spans.push(...scope.spans);
    }
    return Response.json({});
  });
  const port = await freePortRange(1);
  const shell = new Shell(ROOT, DENO_FOLDER, {
    PORT: `${port}`,
    FELIX_DEV_FILE: `${broker.state}/dev.json`,
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${collector.addr.port}`,
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
  });
  assertEquals(await whileRunning(shell, [traced!], () => order(shell, port)), ONE_ORDER);
  const { traceId } = spans.find(({ name }) => name.includes("charge"))!;
  const names = spans.filter((span) => span.traceId === traceId).map(({ name }) => name).join();
  for (const part of ["POST", "checkout", "look up", "announce shipped", "process order-events"]) {
    assert(names.includes(part), `${part} is not among ${names}`);
  }
});

Deno.test("the shop runs against a server with the least permissions", async () => {
  await using machines = await Machines.create();
  await machines.launch([1]);
  await machines.shell.type(setUp!);
  const port = await freePortRange(1);
  const shell = new Shell(machines.folder, DENO_FOLDER, { PORT: `${port}` });
  const commands = processes!.replaceAll("examples/", `${ROOT}examples/`).trim().split("\n");
  assertEquals(await whileRunning(shell, commands, () => order(shell, port)), ONE_ORDER);
});
