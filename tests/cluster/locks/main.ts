// `deno task test locks`: processes compete for locks while the nemesis of `deno task test history`
// strikes the cache's leader and holders are frozen for longer than their lease. Exit code 1 unless
// Porcupine (`judge/`) accepts the real lock's history and rejects that of every mutant.

import process from "node:process";
import { createInterface } from "node:readline";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { parseArgs } from "node:util";
import { Random } from "../../simulation/random.ts";
import { poll, sleep, within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { TEST_SEED } from "../../support/seed.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { CACHE } from "../campaign/ground.ts";
import { NEMESES, Nemesis } from "../campaign/nemesis.ts";
import { describeStrike } from "../campaign/report.ts";
import { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import { TIMINGS } from "../replication/timing.ts";
import { type Hold, LEASE_MS, type Variant, VARIANTS } from "./holder.ts";

const HERE = import.meta.dirname!;
const HOLDERS = 4;
const LIVENESS_MS = 60_000;

/** The holder processes and their history. */
class Holders implements Disposable {
  readonly holds: Hold[] = [];
  readonly #children;
  /** The variant whose next holder is frozen. */
  #toFreeze: Variant | null = null;
  #frozen = Promise.resolve();

  constructor(options: object, seed: number) {
    this.#children = Array.from({ length: HOLDERS }, (_, at) => {
      const child = spawn(Deno.execPath(), ["run", "-A", `${HERE}/holder.ts`], {
        env: { ...process.env, HOLDER: JSON.stringify({ options, seed: seed + at }) },
        stdio: ["pipe", "pipe", "inherit"],
      });
      createInterface(child.stdout).on("line", (line) => {
        const hold: Hold = JSON.parse(line);
        if (hold.settledMs !== undefined) this.holds.push(hold);
        else if (hold.variant === this.#toFreeze) {
          this.#toFreeze = null;
          Deno.kill(child.pid!, "SIGSTOP");
          this.#frozen = sleep(1.5 * LEASE_MS).then(() => Deno.kill(child.pid!, "SIGCONT"));
        }
      });
      return { child, closed: once(child, "close") };
    });
  }

  of(variant: Variant): Hold[] {
    return this.holds.filter((hold) => hold.variant === variant);
  }

  /** Freezes the next holder of a variant's lock for longer than its lease. */
  async freeze(variant: Variant): Promise<void> {
    this.#toFreeze = variant;
    await poll(() => this.#toFreeze === null, { deadlineMs: LIVENESS_MS, what: "a holder" });
    await this.#frozen;
  }

  /** Waits until the real lock is taken again. */
  async served(): Promise<void> {
    const before = this.of("real").length;
    await poll(() => this.of("real").length > before, { deadlineMs: LIVENESS_MS, what: "a hold" });
  }

  async finish(): Promise<void> {
    for (const { child } of this.#children) child.stdin.end();
    for (const { closed } of this.#children) {
      const [code] = await within(closed, "a holder's exit", LIVENESS_MS);
      if (code !== 0) throw new ServerFailed(`a holder exited with ${code}`);
    }
  }

  [Symbol.dispose](): void {
    for (const { child } of this.#children) child.kill("SIGKILL");
  }
}

/** Runs until each fault has struck the leader and holders have slept through another's hold. */
async function record(seed: number, seconds: number): Promise<Holders> {
  await using cluster = await ReplicatedCluster.start({ hasShortTimeouts: true });
  await cluster.createCache(CACHE, 3);
  const { caFile, ...access } = cluster.access;
  const token = await cluster.clientToken();
  const options = { ...access, ...TIMINGS.short.clients, token, serverName: "localhost" };
  using holders = new Holders({ ...options, tls: { caFile } }, seed);
  await holders.served();
  const nemesis = new Nemesis(cluster, "process", new Random(seed), () => holders.served(), [
    CACHE,
  ]);
  const missing = new Set<string>(NEMESES.process.faults);
  const untilMs = performance.now() + seconds * 1000;
  const isOvertaken = (variant: Variant) =>
    holders.of(variant).some(({ enteredMs, seenMs, settledMs }, _, all) => {
      const endMs = variant === "real" ? settledMs! : seenMs;
      return all.some((other) => other.enteredMs > enteredMs && other.settledMs! < endMs - 100);
    });
  while (missing.size > 0 || performance.now() < untilMs) {
    const [strike] = await Promise.all([nemesis.strike(), holders.freeze("real")]);
    print(describeStrike(strike));
    if (strike.led.length > 0) missing.delete(strike.fault);
  }
  for (const variant of ["real", "ignores-loss"] as const) {
    for (let tries = 0; !isOvertaken(variant); tries++) {
      if (tries === 20) throw new ServerFailed(`no frozen holder of ${variant} was overtaken`);
      await holders.freeze(variant);
    }
  }
  await holders.finish();
  return holders;
}

const { values } = parseArgs({
  options: { seed: { type: "string" }, seconds: { type: "string", default: "0" } },
});
const seed = Number(values.seed ?? TEST_SEED);
const judge = (input: string): string =>
  execFileSync("go", ["run", "."], { cwd: `${HERE}/judge`, input, encoding: "utf8" }).trim();
// Fails before the cluster starts if Go or Porcupine is missing.
judge("");
print(`seed ${seed}`);
const holders = await record(seed, Number(values.seconds));
for (const variant of VARIANTS) {
  const holds = holders.of(variant);
  const history = holds.map((hold) => JSON.stringify(hold)).join("\n");
  const [verdict, wanted] = [judge(history), variant === "real" ? "Ok" : "Illegal"];
  const lost = holds.filter(({ isLost }) => isLost).length;
  print(`${variant}: ${holds.length} holds, ${lost} lost: ${verdict}`);
  if (verdict === wanted) continue;
  const path = await Deno.makeTempFile({ prefix: `locks-${variant}-`, suffix: ".jsonl" });
  await Deno.writeTextFile(path, history);
  print(`expected ${wanted}; the history is in ${path}`);
  process.exitCode = 1;
}
