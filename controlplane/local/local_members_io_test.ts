// The state that a local control plane persists in its directory.

import { ConfigError } from "@felix/service";
import { assert, assertEquals, assertThrows } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { openLocalGroup } from "./local_members.ts";
import type { LocalGroup } from "./local_members.ts";

const portsOf = ({ members }: LocalGroup) =>
  members.flatMap(({ api, raft, metrics, bootstrap }) => [api, raft, metrics, bootstrap]);

Deno.test("a local group restarts with the same ports, secrets and size", async () => {
  await using folder = await temporaryFolder();
  const group = openLocalGroup(folder.path, 3);
  assertEquals(new Set(portsOf(group)).size, 12);
  assertEquals(openLocalGroup(folder.path, 3), group);
  assertThrows(() => openLocalGroup(folder.path, 1), ConfigError, "control plane of 3, not 1");
  const below = `${folder.path}/members.json/state`;
  assertThrows(() => openLocalGroup(below, 1), ConfigError, `${below} is not writable`);
});

Deno.test("groups that start together get distinct, free ports", async () => {
  await using folder = await temporaryFolder();
  // The first group has chosen its ports, but does not listen yet, when the second picks its own.
  const [one, other] = [0.1, 0.2].map((chance) =>
    portsOf(openLocalGroup(`${folder.path}/${chance}`, 3, () => chance))
  );
  assert(one!.every((port) => !other!.includes(port)));
  using _taken = Deno.listen({ hostname: "127.0.0.1", port: one![5]! });
  const chances = [0.1, 0.3];
  const third = portsOf(openLocalGroup(`${folder.path}/3`, 3, () => chances.shift()!));
  assert(third.every((port) => !one!.includes(port)));
});
