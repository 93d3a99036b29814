// Who may speak to a member: each check of spec/raft.md §7, in its order and with its status.

import { assertEquals, assertMatch } from "@std/assert";
import { PeerHeader, peerHeaders, refuse } from "./access.ts";
import type { AccessReason, Headers, PeerIdentity } from "./access.ts";

const identity = (memberId: number, genesis: string | null = "ab"): PeerIdentity => ({
  clusterId: "blue",
  memberId,
  token: "t".repeat(32),
  genesis,
});

/** In the order of the spec: what is wrong, the status and the reason. */
const CHECKS: readonly [string, string, number, AccessReason][] = [
  [PeerHeader.cluster, "green", 403, "cluster_id"],
  [PeerHeader.token, `Bearer ${"u".repeat(32)}`, 401, "token"],
  [PeerHeader.protocol, "2", 426, "proto"],
  [PeerHeader.from, "0", 400, "from"],
  [PeerHeader.to, "3", 421, "target"],
  [PeerHeader.genesis, "cd", 403, "genesis"],
];

Deno.test("a member that says everything right may pass", () => {
  assertEquals(refuse(peerHeaders(identity(1), 2), identity(2), true), null);
});

Deno.test("raft bug 38: each check has its status, the target among them", () => {
  let headers: Headers = peerHeaders(identity(1), 2);
  for (const [name, value, status, reason] of CHECKS.toReversed()) {
    const right = peerHeaders(identity(1), 2);
    assertEquals(refuse({ ...right, [name]: value }, identity(2), true), { status, reason });
    // This one and every later one is wrong.
    headers = { ...headers, [name]: value };
    assertEquals(refuse(headers, identity(2), true), { status, reason });
  }
});

Deno.test("a header that is missing does not pass, but for the genesis", () => {
  for (const [name, , status, reason] of CHECKS) {
    const { [name]: _missing, ...headers } = peerHeaders(identity(1), 2);
    const refusal = name === PeerHeader.genesis ? null : { status, reason };
    assertEquals(refuse(headers, identity(2), true), refusal);
  }
});

Deno.test("the genesis counts only when both know it", () => {
  for (const [theirs, ours] of [["ab", null], [null, "ab"], [null, null]] as const) {
    assertEquals(refuse(peerHeaders(identity(1, theirs), 2), identity(2, ours), true), null);
  }
});

Deno.test("a sender is a member's id", () => {
  const headers = peerHeaders(identity(1), 2);
  for (const from of ["", "0", "-1", "1.5", "1e3", " 1", "01", "2147483648", "1, 1", "x"]) {
    const refusal = refuse({ ...headers, [PeerHeader.from]: from }, identity(2), true);
    assertEquals(refusal, { status: 400, reason: "from" }, from);
  }
  assertEquals(refuse({ ...headers, [PeerHeader.from]: "2147483647" }, identity(2), true), null);
});

Deno.test("an operator does not say who it is, but needs the token", () => {
  const { [PeerHeader.token]: token, ...headers } = peerHeaders(identity(1), 0);
  assertEquals(headers[PeerHeader.from], undefined);
  assertEquals(refuse({ ...headers, [PeerHeader.token]: token }, identity(2), false), null);
  for (const wrong of [undefined, "", "Bearer ", `${token}x`, `${token}`.slice(0, -1)]) {
    const refusal = refuse({ ...headers, [PeerHeader.token]: wrong }, identity(2), false);
    assertEquals(refusal, { status: 401, reason: "token" });
  }
});

Deno.test("a group without a token asks for none", () => {
  const open = { ...identity(1), token: null };
  assertEquals(refuse(peerHeaders(open, 2), { ...open, memberId: 2 }, true), null);
});

Deno.test("the token is compared without telling by the time where it differs", async () => {
  const source = await Deno.readTextFile(new URL("./access.ts", import.meta.url));
  assertMatch(source, /token !== null && !isSecret\(/);
  assertMatch(source, /timingSafeEqual\(theirs, ours\)/);
});
