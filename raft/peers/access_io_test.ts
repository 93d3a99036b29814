// Peer authentication: each check of spec/raft.md §7, in order and with its status.

import { assertEquals, assertMatch } from "@std/assert";
import { PeerHeader, peerHeaders, refuse } from "./access.ts";
import type { AccessReason, Headers, PeerIdentity } from "./access.ts";

const identity = (memberId: number, genesis: string | null = "ab"): PeerIdentity => ({
  clusterId: "blue",
  memberId,
  token: "t".repeat(32),
  genesis,
});

/** Each header check in spec order: header, an invalid value, expected status and reason. */
const CHECKS: readonly [string, string, number, AccessReason][] = [
  [PeerHeader.cluster, "green", 403, "cluster_id"],
  [PeerHeader.token, `Bearer ${"u".repeat(32)}`, 401, "token"],
  [PeerHeader.protocol, "2", 426, "proto"],
  [PeerHeader.from, "0", 400, "from"],
  [PeerHeader.to, "3", 421, "target"],
  [PeerHeader.genesis, "cd", 403, "genesis"],
];

Deno.test("a member with valid headers is accepted", () => {
  assertEquals(refuse(peerHeaders(identity(1), 2), identity(2), true), null);
});

Deno.test("raft bug 38: a bad peer header, such as a wrong recipient, gets its HTTP status", () => {
  let headers: Headers = peerHeaders(identity(1), 2);
  for (const [name, value, status, reason] of CHECKS.toReversed()) {
    const right = peerHeaders(identity(1), 2);
    assertEquals(refuse({ ...right, [name]: value }, identity(2), true), { status, reason });
    // With several invalid headers, the one that is checked first decides the status.
    headers = { ...headers, [name]: value };
    assertEquals(refuse(headers, identity(2), true), { status, reason });
  }
});

Deno.test("every header is required except the initial membership's hash", () => {
  for (const [name, , status, reason] of CHECKS) {
    const { [name]: _missing, ...headers } = peerHeaders(identity(1), 2);
    const refusal = name === PeerHeader.genesis ? null : { status, reason };
    assertEquals(refuse(headers, identity(2), true), refusal);
  }
});

Deno.test("Raft peers compare hashes of their initial membership only if both have one", () => {
  for (const [theirs, ours] of [["ab", null], [null, "ab"], [null, null]] as const) {
    assertEquals(refuse(peerHeaders(identity(1, theirs), 2), identity(2, ours), true), null);
  }
});

Deno.test("the sender header must be a valid member id", () => {
  const headers = peerHeaders(identity(1), 2);
  for (const from of ["", "0", "-1", "1.5", "1e3", " 1", "01", "2147483648", "1, 1", "x"]) {
    const refusal = refuse({ ...headers, [PeerHeader.from]: from }, identity(2), true);
    assertEquals(refusal, { status: 400, reason: "from" }, from);
  }
  assertEquals(refuse({ ...headers, [PeerHeader.from]: "2147483647" }, identity(2), true), null);
});

Deno.test("an operator needs the token but no sender id", () => {
  const { [PeerHeader.token]: token, ...headers } = peerHeaders(identity(1), 0);
  assertEquals(headers[PeerHeader.from], undefined);
  assertEquals(refuse({ ...headers, [PeerHeader.token]: token }, identity(2), false), null);
  for (const wrong of [undefined, "", "Bearer ", `${token}x`, `${token}`.slice(0, -1)]) {
    const refusal = refuse({ ...headers, [PeerHeader.token]: wrong }, identity(2), false);
    assertEquals(refusal, { status: 401, reason: "token" });
  }
});

Deno.test("a group without a token does not require one", () => {
  const open = { ...identity(1), token: null };
  assertEquals(refuse(peerHeaders(open, 2), { ...open, memberId: 2 }, true), null);
});

Deno.test("the Raft peer token is compared in constant time", async () => {
  const source = await Deno.readTextFile(new URL("./access.ts", import.meta.url));
  assertMatch(source, /token !== null && !isSecret\(/);
  assertMatch(source, /timingSafeEqual\(theirs, ours\)/);
});
