// `felix raft` against three real members: status, membership changes, leader transfer, and
// importing a lost group's state into a new one.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { raftCommand } from "../support/clusters/raft_command.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { agreed, endOf, StoreProcess, threeMembers } from "./store_process.ts";

/** Runs `felix raft` as `member`'s operator. */
function raft(member: StoreProcess, ...args: string[]) {
  return raftCommand(member.environment, args);
}

/** Runs `felix raft` as a subprocess, for commands that use local files. */
async function raftProcess(member: StoreProcess, ...args: string[]) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "-A", "felix.ts", "raft", ...args],
    cwd: REPOSITORY_ROOT,
    env: member.environment,
  }).output();
  return { code, text: new TextDecoder().decode(code === 0 ? stdout : stderr) };
}

Deno.test("felix raft shows status, adds a member and transfers leadership", async () => {
  await using folder = await temporaryFolder();
  const members = await threeMembers(folder.path);
  const [first] = members;
  const [port, peerPort] = await freePorts(2);
  const peers = `${first!.peers},4=127.0.0.1:${peerPort}`;
  const fourth = new StoreProcess(4, `${folder.path}/4`, port!, peers, "existing");
  await using _end = endOf([...members, fourth]);
  for (const member of members) member.start();
  await agreed(members);
  await first!.put("color", "blue");
  const status = await raft(first!, "status");
  assertEquals(status.code, 0);
  assertMatch(status.text, /member 1 .*\n.*member 2 .*\n.*member 3 .*ready/);
  assertEquals((await raft(first!, "promote", "4")).text, "felix: refused: unknown_member\n");

  fourth.start();
  assertEquals((await raft(first!, "add", `4=127.0.0.1:${peerPort}`)).code, 0);
  await poll(async () => (await raft(first!, "promote", "4")).code === 0, {
    what: "a promotion",
  });
  assertStringIncludes((await raft(first!, "members")).text, `4  127.0.0.1:${peerPort}  votes`);
  await agreed([...members, fourth]);
  assertEquals(await fourth.local("color"), "blue");

  const { text } = await raft(first!, "transfer", "4");
  assertEquals(text, "member 4 takes over\n");
  await poll(async () => (await fourth.status()).role === "leader", { what: "the new leader" });
});

Deno.test("felix raft: a lost group's export is imported into a new group", async () => {
  await using folder = await temporaryFolder();
  const lost = await threeMembers(`${folder.path}/lost`);
  const next = await threeMembers(`${folder.path}/next`, "existing");
  await using _end = endOf([...lost, ...next]);
  for (const member of lost) member.start();
  await agreed(lost);
  for (let at = 0; at < 300; at++) await lost[0]!.put(`key ${at}`, `value ${at}`);
  assertEquals((await raftProcess(lost[0]!, "export", `${folder.path}/state`)).code, 0);
  assertEquals((await Deno.stat(`${folder.path}/state`)).mode! & 0o777, 0o600);
  const { state } = await agreed(lost);
  await Promise.all(lost.map((member) => member.kill()));

  assertEquals((await raftProcess(next[0]!, "import", `${folder.path}/state`)).code, 0);
  for (const member of next.slice(1)) {
    assertEquals((await raft(member, "import", `${folder.path}/state`)).code, 0);
  }
  assertMatch((await raft(next[0]!, "import", `${folder.path}/state`)).text, /holds the state/);
  for (const member of next) member.start();
  assertEquals((await agreed(next)).state, state);
  await next[1]!.put("key 0", "goes on");
  await agreed(next);
  assertEquals(await next[2]!.local("key 0"), "goes on");
});
