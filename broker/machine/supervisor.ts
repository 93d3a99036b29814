// Runs a machine's control-plane member and brokers as child processes (spec/operations.md §16).
// The brokers stop first, because they need the control plane to hand over their shards. If one
// exits unexpectedly all are stopped; restarting is left to the service manager.

import { BUILD_PERMISSIONS } from "@felix/console";
import { bypassProxyFor, EXIT, ProcessRequests, readFileOrNull, Supervisor } from "@felix/service";
import { rmSync } from "node:fs";
import { get } from "node:http";
import { join } from "@std/path";
import { followCaFile } from "../process/cluster/ca_file.ts";
import { programArguments } from "../process/program.ts";
import { interruptibleSleep } from "../process/shutdown.ts";
import {
  brokerVariables,
  controlPlanesOf,
  FOUNDING_FILE,
  memberVariables,
  ownHost,
} from "./plan.ts";
import type { Machine } from "./plan.ts";
import { registeredHosts, whyRemoved } from "./removal.ts";
import { askAsMachine, retireSurplus } from "./retirement.ts";

const REMOVAL_CHECK_MS = 5000;
const MACHINE_LIST_MS = 2000;
const POLL_MS = 100;
const REMIND_MS = 10_000;
const PERMISSIONS = ["net", "read", "write", "env"].map((name) => `--allow-${name}`);
/** Without `sys`, Deno cannot reach an identity provider if NODE_EXTRA_CA_CERTS is set. */
const CONTROL_PLANE = ["--allow-sys", ...BUILD_PERMISSIONS];

/** Runs until a stop request or the exit of a child; resolves to the exit code. */
export async function supervise(
  machine: Machine,
  env: Readonly<Record<string, string>>,
  print: (line: string) => void,
): Promise<number> {
  bypassProxyFor(controlPlanesOf(machine.cluster));
  const requests = new ProcessRequests(/^(1|true|yes)$/i.test(env["FELIX_STOP_WITH_STDIN"] ?? ""));
  const supervisor = new Supervisor(true);
  const { stopping } = supervisor;
  const spawn = (program: "broker" | "controlplane", variables: Record<string, string>) => {
    const child = supervisor.start(commandOf(program), variables);
    print(`started the ${program}, pid ${child.process.pid}`);
    return child;
  };
  const start = (program: "broker" | "controlplane", variables: Record<string, string>) => {
    void spawn(program, variables).status.then(({ code }) => {
      const name = program === "broker" ? `broker ${variables["FELIX_NODE_ID"]}` : program;
      if (!stopping.aborted) print(`the ${name} exited with code ${code}; see its log`);
      supervisor.stop(code || 1);
    });
  };
  const member = memberVariables(machine, env);
  requests.handle(supervisor.actions);
  let registered: readonly string[] = [];
  const stopIfRemoved = async (): Promise<void> => {
    if (stopping.aborted) return;
    const reason = await whyRemoved(machine, stopping, registered);
    if (reason === null || stopping.aborted) return;
    print(reason);
    supervisor.stop(EXIT.configuration);
  };
  await stopIfRemoved();
  const removalCheck = setInterval(stopIfRemoved, REMOVAL_CHECK_MS);
  if (!stopping.aborted) start("controlplane", member);
  const ready = (bind: string, waiting: string) => untilReady(bind, stopping, () => print(waiting));
  const others = machine.cluster.machines.map(({ host }) => host)
    .filter((host) => host !== ownHost(machine.cluster)).join(", ");
  // Only the cluster's first start waits for the control plane. After that, a broker can serve from
  // cached metadata without one.
  if (machine.mayFound) {
    const waiting = `waiting for ${
      others || "the control plane"
    }: a first start needs every server`;
    if (await ready(member["FELIX_CONTROLPLANE_METRICS_BIND"]!, waiting)) {
      endFounding(machine, print);
    }
  }
  if (!stopping.aborted) {
    const serve = async (worker: number): Promise<void> => {
      const broker = brokerVariables(machine, env, worker);
      start("broker", broker);
      const waiting = `not ready yet; see \`felix cluster status\``;
      if (!await ready(broker["FELIX_BROKER_METRICS_BIND"]!, waiting)) return;
      print(
        `${broker["FELIX_NODE_ID"]} serves clients at ${broker["FELIX_CLIENT_ADVERTISE_ADDR"]}`,
      );
    };
    const caFile = join(machine.directory, "ca.pem");
    const followMachines = async (): Promise<void> => {
      using trusting = followCaFile(readFileOrNull(caFile) ?? "", caFile);
      const ask = askAsMachine(machine, trusting.fetch, stopping);
      // The more machines are known, the less a new one matters, and the more a listing costs.
      while (await supervisor.pause(MACHINE_LIST_MS * Math.max(1, registered.length))) {
        registered = await registeredHosts(machine, ask) ?? registered;
      }
    };
    const retire = async (): Promise<void> => {
      using trusting = followCaFile(readFileOrNull(caFile) ?? "", caFile);
      await retireSurplus({
        machine,
        ask: askAsMachine(machine, trusting.fetch, stopping),
        start: (worker) => spawn("broker", brokerVariables(machine, env, worker)),
        pause: (ms) => supervisor.pause(ms),
        print,
      });
    };
    await Promise.all([
      ...Array.from({ length: machine.workers }, (_, at) => serve(at + 1)),
      followMachines().catch((error) => {
        if (stopping.aborted) return;
        print(
          `the cluster's machines cannot be listed: ${error.message}; correct that, and restart`,
        );
      }),
      retire().catch((error) => {
        if (stopping.aborted) return;
        print(`surplus workers cannot be retired: ${error.message}; correct that, and restart`);
      }),
    ]);
  }
  const code = await supervisor.ended;
  clearInterval(removalCheck);
  requests.close();
  print("stopped");
  return code;
}

/** Has the machine's first broker print its effective settings; resolves to its exit code. */
export async function printBrokerConfig(
  machine: Machine,
  env: Readonly<Record<string, string>>,
): Promise<number> {
  const args = [...commandOf("broker"), "--print-config"];
  const command = new Deno.Command(Deno.execPath(), { args, env: brokerVariables(machine, env) });
  return (await command.spawn().status).code;
}

function commandOf(program: "broker" | "controlplane"): string[] {
  const own = program === "controlplane" ? CONTROL_PLANE : ["--allow-sys=statfs,systemMemoryInfo"];
  const flags = ["--quiet", "--no-prompt", "--unstable-net", ...PERMISSIONS, ...own];
  return ["run", ...flags, ...programArguments(program)];
}

function endFounding({ directory }: Machine, print: (line: string) => void): void {
  const path = join(directory, FOUNDING_FILE);
  try {
    rmSync(path, { force: true });
  } catch (error) {
    print(`remove ${path}, which only the first start needs: ${(error as Error).message}`);
  }
}

/** Polls `/ready` at `bind`; false if `signal` ended the wait. */
async function untilReady(bind: string, signal: AbortSignal, remind: () => void): Promise<boolean> {
  // Use `node:http` instead of `fetch`, which would go through a configured proxy.
  const isReady = () =>
    new Promise<boolean>((resolve) => {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(1000)]);
      get(`http://${bind}/ready`, { agent: false, signal: limit }, (response) => {
        resolve(response.resume().statusCode === 200);
      }).on("error", () => resolve(false));
    });
  const timer = setInterval(remind, REMIND_MS);
  while (!signal.aborted && !await isReady()) await interruptibleSleep(POLL_MS, signal);
  clearInterval(timer);
  return !signal.aborted;
}
