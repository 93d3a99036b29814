// Runs a machine's control-plane member and broker as child processes (spec/operations.md §16).
// Rules: the broker stops first, because it needs the control plane to hand over its shards; if
// either ends by itself the other is stopped, and restarting is left to the service manager.

import { BUILD_PERMISSIONS } from "@felix/console";
import { EXIT, ProcessRequests } from "@felix/service";
import { rmSync } from "node:fs";
import { get } from "node:http";
import { join } from "@std/path";
import { programArguments } from "../process/program.ts";
import { interruptibleSleep } from "../process/shutdown.ts";
import { brokerVariables, FOUNDING_FILE, memberVariables, ownHost } from "./plan.ts";
import type { Machine } from "./plan.ts";
import { whyRemoved } from "./removal.ts";

const REMOVAL_CHECK_MS = 5000;
const POLL_MS = 100;
const REMIND_MS = 10_000;
const PERMISSIONS = ["net", "read", "write", "env"].map((name) => `--allow-${name}`);

class Child {
  /** Resolves to the exit code. */
  readonly ended: Promise<number>;
  readonly #process: Deno.ChildProcess;

  constructor(program: "broker" | "controlplane", env: Readonly<Record<string, string>>) {
    const flags = ["--quiet", "--no-prompt", "--unstable-net", ...PERMISSIONS];
    if (program === "controlplane") flags.push(...BUILD_PERMISSIONS);
    else flags.push("--allow-sys=statfs");
    this.#process = new Deno.Command(Deno.execPath(), {
      args: ["run", ...flags, ...programArguments(program)],
      env: { ...env, FELIX_STOP_WITH_STDIN: "true" },
      // A Ctrl-C must not reach both at once. They stop when this pipe closes.
      detached: true,
      stdin: "piped",
      stdout: "inherit",
      stderr: "inherit",
    }).spawn();
    // SIGTERM kills a process that has not installed its handlers yet, which is no failure.
    this.ended = this.#process.status.then(({ code, signal }) => signal === "SIGTERM" ? 0 : code);
  }

  get pid(): number {
    return this.#process.pid;
  }

  signal(signal: Deno.Signal): void {
    try {
      this.#process.kill(signal);
    } catch {
      // It has ended.
    }
  }
}

/** Runs until it is told to stop or a child ends; resolves to the exit code. */
export async function supervise(
  machine: Machine,
  env: Readonly<Record<string, string>>,
  say: (line: string) => void,
): Promise<number> {
  const requests = new ProcessRequests(/^(1|true|yes)$/i.test(env["FELIX_STOP_WITH_STDIN"] ?? ""));
  const stopping = new AbortController();
  const stopped = new Promise((resolve) => stopping.signal.addEventListener("abort", resolve));
  /** In the order in which they stop. */
  const children: Child[] = [];
  let code = 0;
  const start = (program: "broker" | "controlplane", variables: Record<string, string>) => {
    const child = new Child(program, variables);
    children.unshift(child);
    say(`started the ${program}, pid ${child.pid}`);
    void child.ended.then((ended) => {
      if (!stopping.signal.aborted) say(`the ${program} exited with code ${ended}; see its log`);
      code ||= stopping.signal.aborted ? ended : ended || 1;
      stopping.abort();
    });
  };
  const member = memberVariables(machine, env);
  requests.handle({
    // A repeated request hurries the child that is draining.
    stop: () => stopping.signal.aborted ? children[0]?.signal("SIGTERM") : stopping.abort(),
    reload: () => children.forEach((child) => child.signal("SIGHUP")),
  });
  const stopIfRemoved = async (): Promise<void> => {
    const reason = await whyRemoved(machine, stopping.signal);
    if (reason === null || stopping.signal.aborted) return;
    say(reason);
    code = EXIT.configuration;
    stopping.abort();
  };
  await stopIfRemoved();
  const removalCheck = setInterval(stopIfRemoved, REMOVAL_CHECK_MS);
  if (!stopping.signal.aborted) start("controlplane", member);
  const ready = (bind: string, waiting: string) =>
    untilReady(bind, stopping.signal, () => say(waiting));
  const others = machine.cluster.machines.map(({ host }) => host)
    .filter((host) => host !== ownHost(machine.cluster)).join(", ");
  // Later starts do not wait: a broker serves what it knows without a control plane.
  if (machine.mayFound) {
    const waiting = `waiting for ${
      others || "the control plane"
    }: a first start needs every server`;
    if (await ready(member["FELIX_CONTROLPLANE_METRICS_BIND"]!, waiting)) endFounding(machine, say);
  }
  if (!stopping.signal.aborted) {
    const broker = brokerVariables(machine, env);
    start("broker", broker);
    const waiting = `not ready yet; \`felix cluster status\` says why`;
    if (await ready(broker["FELIX_BROKER_METRICS_BIND"]!, waiting)) {
      say(`${broker["FELIX_NODE_ID"]} serves clients at ${broker["FELIX_CLIENT_ADVERTISE_ADDR"]}`);
    }
  }
  await stopped;
  clearInterval(removalCheck);
  for (; children.length > 0; children.shift()) {
    children[0]!.signal("SIGTERM");
    await children[0]!.ended;
  }
  requests.close();
  say("stopped");
  return code;
}

function endFounding({ directory }: Machine, say: (line: string) => void): void {
  const path = join(directory, FOUNDING_FILE);
  try {
    rmSync(path, { force: true });
  } catch (error) {
    say(`remove ${path}, which only the first start needs: ${(error as Error).message}`);
  }
}

/** Polls `/ready` at `bind`; false if `signal` ended the wait. */
async function untilReady(bind: string, signal: AbortSignal, remind: () => void): Promise<boolean> {
  // Not `fetch`, which would go through a configured proxy.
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
