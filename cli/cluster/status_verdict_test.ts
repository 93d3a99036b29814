// When `felix cluster status` promises that a machine may be stopped, and when it fails.

import { assertEquals } from "@std/assert";
import type { Finding, ShardCopies } from "@felix/client/admin";
import { countsOf, type MachineState, type Verdict, verdictOf } from "./status_verdict.ts";

function judged(findings: readonly Partial<Finding>[] | null, third = "follower"): Verdict {
  const machines = ["leader", "follower", third].map((member, at): MachineState => (
    { host: `h${at}`, member, reason: "refused", broker: { id: `n${at}`, state: "live" } }
  ));
  const complete = findings?.map((finding) => ({ advice: "do", ...finding }) as Finding) ?? null;
  return verdictOf({ machines, shards: [], findings: complete }, "felix --context c");
}

Deno.test("the status is `All is well` only if it is safe to stop a machine", () => {
  const outcome = (findings: readonly Partial<Finding>[] | null) => {
    const { problems, summary, canStopMachine } = judged(findings);
    assertEquals(summary.startsWith("All is well."), canStopMachine);
    return [problems.length, canStopMachine];
  };
  assertEquals(outcome([]), [0, true]);
  assertEquals(outcome([{ code: "versions_differ", severity: "notice" }]), [0, true]);
  assertEquals(outcome([{ code: "few_replicas", severity: "notice" }]), [0, false]);
  assertEquals(outcome([{ code: "of_a_later_release", severity: "warning" }]), [1, false]);
  assertEquals(outcome(null), [0, false], "a control plane without findings proves too little");
});

Deno.test("a failed control-plane member is listed once; advised commands keep --context", () => {
  const { problems } = judged([
    { code: "member_unreachable", severity: "warning", host: "h2" },
    { code: "ca_expiring", severity: "warning", command: "felix cluster renew" },
  ], "unreachable");
  assertEquals(problems.map(({ advice }) => advice.split(";")[0]), [
    "on h2: felix server DIR",
    "do: felix --context c cluster renew",
  ]);
});

Deno.test("with no control plane up, status lists unreachable machines and how to fix them", () => {
  const reason = "invalid peer certificate: Expired";
  const machines = [{ host: "h", member: "unreachable", reason, broker: null }];
  const { problems } = verdictOf({ machines, shards: null, findings: null }, "felix");
  assertEquals(problems.map(({ code }) => code), ["no_leader", "member_unreachable"]);
  assertEquals(problems[1]!.advice.endsWith("felix cluster renew"), true);
});

Deno.test("status names the recovery, and afterwards says to keep removed machines off", () => {
  const machines = [{ host: "h", member: "not ready", reason: "no leader", broker: null }];
  const lost = verdictOf({ machines, shards: null, findings: null }, "felix --context c");
  assertEquals(lost.problems[0]!.advice.endsWith("run felix cluster recover DIR"), true);
  const left = [{ host: "h", member: "leader", broker: { id: "n", state: "live" } }];
  const after = verdictOf({ machines: left, shards: [], findings: [], removed: ["g"] }, "felix");
  assertEquals([after.problems, after.notices.map(({ code }) => code)], [[], ["machine_removed"]]);
});

Deno.test("low memory is not called well, but allows a restart", () => {
  const { summary, canStopMachine } = judged([{ code: "key_memory_low", severity: "notice" }]);
  assertEquals([summary.split(".")[0], canStopMachine], ["Memory is running out", true]);
});

/** A row of the status: a host, the state of its member, and the id of its broker. */
function row(host: string, member: string | null, id?: string): MachineState {
  return { host, member, broker: id === undefined ? null : { id, state: "live" } };
}

const ONE_HOST = [row("a", "leader", "broker-1"), row("a", "follower"), row("a", "follower")];
const SERVERS = [row("a", "leader", "node-1"), row("b", "follower"), row("c", "follower")];

Deno.test("a member without a broker is a fault only in a cluster of `felix server`", () => {
  const problemsOf = (...machines: MachineState[]) =>
    verdictOf({ machines, shards: [], findings: [] }, "felix").problems
      .map(({ code, problem }) => `${code}: ${problem}`);
  assertEquals(problemsOf(...ONE_HOST), []);
  assertEquals(problemsOf(row("a", "leader", "node-1"), row("a", "follower")), []);
  assertEquals(problemsOf(row("a", "leader"), row("b", "follower"), row("c", null, "node-1")), []);
  assertEquals(problemsOf(row("a", "leader", "broker-1"), row("b", "follower")), []);
  assertEquals(problemsOf(...SERVERS), [
    "broker_down: the broker on b is not serving",
    "broker_down: the broker on c is not serving",
  ]);
  assertEquals(problemsOf(row("a", "leader"), row("b", "follower")), [
    "broker_down: no broker has registered",
  ]);
});

Deno.test("a shard lacks no replica for a machine that runs only a control plane", () => {
  const shards = [{ leader: "broker-1", currentReplicas: 1, desiredReplicas: 3 } as ShardCopies];
  assertEquals(countsOf({ machines: ONE_HOST, shards, findings: [] }).lacking, 0);
  assertEquals(countsOf({ machines: SERVERS, shards, findings: [] }).lacking, 1);
});
