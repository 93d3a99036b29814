// Supervision of a development cluster's brokers, tested with a small fake broker process.

import { assertEquals, assertNotEquals, assertRejects } from "@std/assert";
import { Supervisor } from "@felix/service";
import { eventually } from "../process/testing/broker_process.ts";
import { ClusterFailed, keepBroker } from "./cluster_broker.ts";
import type { BrokerPlan, RunningBroker } from "./cluster_broker.ts";

const directory = Deno.makeTempDirSync();
Deno.test.afterAll(() => Deno.removeSync(directory, { recursive: true }));

/**
 * Source of a fake broker: it writes its configured address (default port 7) to a file, and exits
 * when its stdin ends.
 */
const SERVES = `
  const broker = Deno.env.get("FELIX_QUIC_BIND") ?? "127.0.0.1:7";
  const metrics = "http://" + (Deno.env.get("FELIX_BROKER_METRICS_BIND") ?? "127.0.0.1:8");
  Deno.writeTextFileSync(Deno.env.get("FILE"), JSON.stringify({ broker, metrics }));
  for await (const _ of Deno.stdin.readable);
`;

function plan(id: string, code: string): BrokerPlan {
  const file = `${directory}/${id}`;
  return { id, args: ["eval", code], env: { FILE: file }, file };
}

const unwatched = { print: () => {}, isBack: () => {} };

Deno.test("a dead broker restarts on its ports while the others keep running", async () => {
  const processes = new Supervisor();
  const printed: string[] = [];
  const back: RunningBroker[] = [];
  const watch = {
    print: (line: string) => void printed.push(line),
    isBack: (broker: RunningBroker) => void back.push(broker),
    awayMs: 100,
  };
  await keepBroker(plan("b2", SERVES), processes, unwatched);
  const { pid, ...first } = await keepBroker(plan("b1", SERVES), processes, watch);
  assertEquals(first, { id: "b1", addr: "127.0.0.1:7", metrics: "http://127.0.0.1:8" });
  Deno.kill(pid, "SIGKILL");
  const { pid: next, ...again } = await eventually("its return", () => back[0] ?? null);
  assertEquals(again, first);
  assertNotEquals(next, pid);
  const lines = ["b1 exited (SIGKILL); restarting in 0.1 s", "b1 is back"];
  assertEquals(printed, lines);
  assertEquals(await Promise.race([processes.ended, Promise.resolve("running")]), "running");
  processes.stop();
  assertEquals(await processes.ended, 0);
});

Deno.test("no broker is restarted during shutdown", async () => {
  const processes = new Supervisor();
  const printed: string[] = [];
  const watch = { ...unwatched, print: (line: string) => void printed.push(line) };
  const { pid } = await keepBroker(plan("b1", SERVES), processes, watch);
  Deno.kill(pid, "SIGKILL");
  await eventually("its end", () => printed[0] ?? null);
  processes.stop();
  assertEquals(await processes.ended, 0);
  assertEquals(printed.length, 1);
});

Deno.test("a broker that exits before serving fails the launch with its exit code", async () => {
  const processes = new Supervisor();
  const other = plan("b2", "for await (const _ of Deno.stdin.readable);");
  const all = [plan("b1", "Deno.exit(7)"), other];
  const starts = all.map((each) => keepBroker(each, processes, unwatched));
  await assertRejects(() => Promise.all(starts), ClusterFailed, "b1 did not start");
  await Promise.allSettled(starts);
  assertEquals(await processes.ended, 7);
});
