// `felix feature`: fleet-wide features. Enabling one is irreversible.

import type { Features } from "@felix/client/admin";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { confirmOnCluster, listing, showing } from "./command_forms.ts";
import { YES } from "../arguments.ts";
import { usageError } from "../flags.ts";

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
    takes: "[FEATURE]",
    summary: "enable a feature permanently, or all that end an upgrade",
    flags: {
      all: { summary: "enable all features that a new cluster enables" },
      "dry-run": { summary: "only check whether it can be enabled" },
      ...YES,
    },
    examples: [
      "feature finalize --all --dry-run",
      "feature finalize replicated_streams --yes",
    ],
    async show(admin, call) {
      const dryRun = call.flags.has("dry-run");
      if (call.flags.has("all") === (call.args.length > 0)) {
        usageError("give either FEATURE or --all");
      }
      if (call.flags.has("all")) return finalizeAll(admin.features, call, dryRun);
      if (!dryRun) {
        await confirmOnCluster(
          call,
          `Enable ${call.args[0]} permanently? Brokers without it can no longer join.`,
        );
      }
      return admin.features.finalize(call.args[0]!, { dryRun });
    },
  }),
];

async function finalizeAll(api: Features, call: Call, dryRun: boolean): Promise<object> {
  const { features } = await api.finalizeAll({ dryRun: true });
  if (features.length === 0) return { features, dryRun, note: "All of them are enabled already." };
  const note = "There is no way back to a release without them.";
  if (dryRun) return { features, dryRun, note };
  await confirmOnCluster(call, `Enable ${features.join(", ")} permanently? ${note}`);
  return { ...await api.finalizeAll(), note };
}
