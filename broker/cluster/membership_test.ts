// A broker registers, sends heartbeats, registers again when its record is lost, and yields to a
// newer process with its id.

import { silentLog } from "@felix/service";
import { assertEquals, assertRejects } from "@std/assert";
import { ControlPlane, ControlPlaneError } from "./control_plane/control_plane_client.ts";
import { Membership } from "./membership.ts";

type Reply = readonly [status: number, body: object] | "away";

/** Runs against a control plane that gives scripted replies. Time advances only in `sleep`. */
function play(script: readonly Reply[], log = silentLog) {
  const asked: string[] = [];
  const stopping = new AbortController();
  let nowMs = 0;
  const replies = [...script];
  const fetch = (input: URL | RequestInfo, init?: RequestInit): Promise<Response> => {
    const { pathname, search } = new URL(String(input));
    asked.push(`${pathname.slice(4)}${search} ${nowMs} ${init?.body ?? ""}`);
    const reply = replies.shift();
    if (replies.length === 0) stopping.abort();
    if (reply === undefined || reply === "away") return Promise.reject(new TypeError("away"));
    return Promise.resolve(Response.json(reply[1], { status: reply[0] }));
  };
  const counters = { heartbeats: 0, heartbeatFailures: { rejected: 0, unavailable: 0 } };
  const membership = new Membership({
    controlPlane: new ControlPlane({ urls: ["http://cp"], token: () => "t", fetch }),
    registration: {
      node_id: "b1",
      advertise_addr: "10.0.0.1:1",
      client_addr: "b1.example:2",
      region: "local",
      features: [],
    },
    counters,
    log,
    now: () => ({ monotonicMs: nowMs, wallMs: nowMs }),
    random: () => 0,
    sleep: (ms, signal) => {
      if (!signal.aborted) nowMs += ms;
      return Promise.resolve();
    },
  });
  return { asked, counters, membership, run: () => membership.run(stopping.signal) };
}

const TERMS = { heartbeat_interval_ms: 1000, expiry_timeout_ms: 4000 };
const registered = (incarnation: number): Reply => [200, {
  ...TERMS,
  node: { status: { incarnation, lifecycle: "live" } },
}];
const beat = (lifecycle: string): Reply => [200, { ...TERMS, lifecycle }];

Deno.test("membership: registration is retried, then heartbeats follow", async () => {
  const { asked, counters, run, membership } = play(["away", registered(7), beat("live"), "away"]);
  await run();
  assertEquals(asked.map((line) => line.split(" ").slice(0, 2).join(" ")), [
    "nodes 0",
    "nodes 2250",
    "nodes/b1/heartbeat 3250",
    "nodes/b1/heartbeat 4250",
  ]);
  assertEquals(asked[2]!.endsWith('{"incarnation":7}'), true);
  assertEquals(counters, { heartbeats: 1, heartbeatFailures: { rejected: 0, unavailable: 0 } });
  assertEquals(membership.lease.isValid({ monotonicMs: 4250, wallMs: 4250 }), true);
  assertEquals(membership.heartbeatAgeMs, 1000, "the last one was not answered");
});

Deno.test("membership: an unreachable leader is reported at once and repeatedly", async () => {
  const { asked, run, membership } = play([registered(7), beat("live"), beat("live"), "away"]);
  membership.suspect(["b2"]);
  await run();
  assertEquals(asked.slice(1), [
    'nodes/b1/heartbeat 0 {"incarnation":7,"suspects":["b2"]}',
    'nodes/b1/heartbeat 1000 {"incarnation":7,"suspects":["b2"]}',
    'nodes/b1/heartbeat 2000 {"incarnation":7,"suspects":["b2"]}',
  ]);
});

Deno.test("membership: a suspicion is repeated quickly, for as long as an election", async () => {
  const { asked, run, membership } = play([registered(7), ...Array<Reply>(22).fill("away")]);
  membership.suspect(["b2"]);
  await run();
  assertEquals(asked.slice(-3).map((line) => line.split(" ")[1]), ["2850", "3000", "3600"]);
});

Deno.test("membership: a broker that was forgotten or declared dead registers again", async () => {
  const gone: Reply = [404, { code: "not_found" }];
  const { asked, run } = play([registered(1), gone, registered(2), beat("down"), registered(3)]);
  await run();
  assertEquals(asked.map((line) => line.split(" ")[0]), [
    "nodes",
    "nodes/b1/heartbeat",
    "nodes",
    "nodes/b1/heartbeat",
    "nodes",
  ]);
});

Deno.test("membership: a broker stops if refused, or if a newer process has its id", async () => {
  const newer = play([registered(1), [409, { code: "conflict" }], "away"]);
  assertEquals((await assertRejects(newer.run, ControlPlaneError)).status, 409);
  assertEquals(newer.membership.lease.isValid({ monotonicMs: 2000, wallMs: 2000 }), false);
  const refused = play([[403, { code: "forbidden" }], "away"]);
  assertEquals((await assertRejects(refused.run, ControlPlaneError)).status, 403);
});

Deno.test("membership: a broker that was removed does not register again", async () => {
  const out = play([registered(1), beat("left"), "away"]);
  await out.run();
  assertEquals(out.asked.length, 2);
  const expired = play([registered(1), [401, {}], beat("live"), "away"]);
  await expired.run();
  assertEquals(expired.counters.heartbeatFailures.rejected, 1);
  assertEquals(expired.counters.heartbeats, 1);
});

Deno.test("membership: a broker that shuts down does not warn that it was removed", async () => {
  const warnings: string[] = [];
  const log = Object.assign(Object.create(silentLog), {
    warn: (text: string) => warnings.push(text),
  });
  await play([registered(7), beat("live")], log).run();
  assertEquals(warnings, []);
});

Deno.test("membership: a broker deregisters with the incarnation that it registered", async () => {
  const { asked, run, membership } = play([registered(7), "away"]);
  await membership.leave();
  assertEquals(asked, []);
  await run();
  await membership.leave();
  assertEquals(asked.at(-1)!.split(" ")[0], "nodes/b1/deregister?incarnation=7");
});

Deno.test("membership: a token that the control plane does not know yet is retried", async () => {
  const { asked, run } = play([[401, { code: "unauthorized" }], registered(1), "away"]);
  await run();
  assertEquals(asked.map((line) => line.split(" ")[0]), ["nodes", "nodes", "nodes/b1/heartbeat"]);
});
