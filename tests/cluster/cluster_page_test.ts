// Runs the code blocks of docs/cluster-manual.md in order, from an empty folder to a record
// published and read through three brokers. The page's machines map to loopback addresses.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { testCertificates } from "../support/certificates.ts";
import { freePorts } from "../support/free_ports.ts";
import { IdentityProvider } from "../support/clusters/identity_provider.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { installFelix, Shell, shellBlocks, stopServers } from "../support/clusters/shell_page.ts";
import type { Block } from "../support/clusters/shell_page.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const MACHINES = [1, 2, 3];
/** Every port that the page uses, plus the health probe ports. */
const PORTS = ["5000", "5001", "8080", "8081", "8443", "8444", "9095"];

/** Commands that the page repeats until they show the expected output. */
const POLLED: readonly (readonly [command: string, seen: RegExp])[] = [
  ["felix node list", /(live[^]*){3}/],
  ["felix shard list", /in sync, .*in sync/],
];

/** A fake `scp` that copies into the local folder that represents a machine. */
const SCP = `#!/bin/bash
shift
to="\${@: -1}"
cp -r "\${@:1:$#-1}" "\${to#*:}"
`;

/** Replaces the guide's addresses, ports, paths and issuer with local ones, and nothing else. */
function replaced(text: string, folder: string, issuer: string, ports: readonly number[]): string {
  return PORTS.reduce(
    (page, port, at) => page.replaceAll(`:${port}`, `:${ports[at]}`),
    text
      .replaceAll("10.0.0.", "127.0.0.")
      .replaceAll("/etc/felix", `${folder}/$n/etc`)
      .replaceAll("/var/lib/felix", `${folder}/$n/data`),
  ).replaceAll("https://id.acme.example", issuer);
}

/** Binds each machine to its own loopback address. */
function bindings(machine: number, ports: readonly number[]): Record<string, string> {
  const [quic, internal, metrics, probes, api, raft, bootstrap] = ports.map((port) =>
    `127.0.0.${machine}:${port}`
  ) as [string, string, string, string, string, string, string];
  return {
    n: `${machine}`,
    FELIX_QUIC_BIND: quic,
    FELIX_INTERNAL_BIND: internal,
    FELIX_BROKER_METRICS_BIND: metrics,
    FELIX_CONTROLPLANE_METRICS_BIND: probes,
    FELIX_CONTROLPLANE_BIND: api,
    FELIX_RAFT_BIND_ADDR: raft,
    FELIX_BOOTSTRAP_BIND_ADDR: bootstrap,
  };
}

Deno.test("a cluster is set up by following docs/cluster-manual.md", async () => {
  await using folder = await temporaryFolder();
  await using provider = await IdentityProvider.start();
  const { path } = folder;
  for (const name of ["bin", "operator", ...MACHINES]) await Deno.mkdir(`${path}/${name}`);
  await installFelix(`${path}/bin`);
  await Deno.writeTextFile(`${path}/bin/scp`, SCP, { mode: 0o755 });
  await Deno.writeTextFile(`${path}/operator/id-ca.pem`, (await testCertificates()).ca);
  for (const name of ["ann", "till", "broker-1", "broker-2", "broker-3"]) {
    await Deno.writeTextFile(`${path}/operator/${name}.jwt`, await provider.token(name));
  }
  const ports = await freePorts(PORTS.length);
  const page = await Deno.readTextFile(new URL("docs/cluster-manual.md", REPOSITORY_ROOT));
  const operator = new Shell(`${path}/operator`, `${path}/bin`);
  const machines = MACHINES.map((n) =>
    new Shell(`${path}/${n}`, `${path}/bin`, bindings(n, ports))
  );
  const started: Deno.ChildProcess[] = [];
  let output = "";
  const follow = async ({ lead, code }: Block): Promise<string> => {
    if (lead.endsWith("On each machine:")) {
      const log = (at: number) => `${path}/${at + 1}/log-${started.length}`;
      started.push(...machines.map((machine, at) => machine.leave(code, log(at))));
      return "";
    }
    if (lead.endsWith("On the first machine:")) {
      // Bootstrap with a mistyped user name first, to check that repeating the command corrects the
      // name as long as no administrator has logged in.
      await machines[0]!.type(code.replace(" ann)", " amn)"));
      return await machines[0]!.type(code);
    }
    const polled = POLLED.find(([command]) => code.startsWith(command));
    if (polled === undefined) return await operator.type(code);
    const seen = async () => {
      const text = await operator.type(code);
      return polled[1].test(text) && text;
    };
    return await poll(seen, { what: code, everyMs: 500, deadlineMs: 60_000 });
  };
  try {
    for (const block of shellBlocks(replaced(page, path, provider.issuer, ports))) {
      output += await follow(block);
    }
  } finally {
    await stopServers(`${path}/bin`, started);
  }
  assertStringIncludes(output, "initialized acme");
  assertEquals(started.length, 6);
  assertMatch(output, /\n0\nhello\n$/);
});
