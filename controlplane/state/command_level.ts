// Which level a group must have for a command (spec/raft.md §9.5). Rule: what an older member would
// decide otherwise than this one is not proposed while there is one.

import { namesKeys, parseObject } from "../auth/rbac_object.ts";
import type { Command } from "./command.ts";

/** The lowest level at which every member reads `command` alike. */
export function levelOf(command: Command): number {
  if (command.op.includes("restore")) return 6;
  if (command.op.endsWith("_credential") || command.op === "seed_cluster") return 5;
  if (command.op === "set_cluster_setting" || command.op === "set_region_bridge") return 5;
  const objects = [
    ...("policy" in command ? [command.policy.object] : []),
    ...("policies" in command ? command.policies.map(({ object }) => object) : []),
    ...("scopes" in command ? command.scopes : []),
  ].map(parseObject);
  return objects.some((object) => object !== null && namesKeys(object)) ? 4 : 1;
}
