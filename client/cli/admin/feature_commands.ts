// `felix feature`: fleet-wide features. Enabling one is irreversible.

import type { Command } from "../command.ts";
import { listing, showing } from "./command_forms.ts";
import { YES } from "../arguments.ts";

export const FEATURE_COMMANDS: readonly Command[] = [
  listing({
    name: "feature list",
    summary: "list the features that all serving brokers support, and which are enabled",
    examples: ["feature list"],
    items: "features",
    list: (admin) => admin.features.list(),
    columns: {
      FEATURE: ({ name }) => name,
      SUPPORTED: ({ supported }) => supported,
      ENABLED: ({ enabled }) => enabled,
    },
  }),
  showing({
    name: "feature finalize",
    takes: "FEATURE",
    summary: "enable a feature permanently",
    flags: { "dry-run": { summary: "only check whether it can be enabled" }, ...YES },
    examples: [
      "feature finalize replicated_streams --dry-run",
      "feature finalize replicated_streams --yes",
    ],
    show(admin, call) {
      const dryRun = call.flags.has("dry-run");
      if (!dryRun) {
        call.confirm(`Enable ${call.args[0]} permanently? Brokers without it can no longer join.`);
      }
      return admin.features.finalize(call.args[0]!, { dryRun });
    },
  }),
];
