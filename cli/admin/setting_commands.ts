// `felix setting` and `felix bridge`: cluster-wide configuration.

import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { doing, listing, showing } from "./command_forms.ts";

export const SETTING_COMMANDS: readonly Command[] = [
  listing({
    name: "setting list",
    summary: "list the cluster-wide settings in force",
    examples: ["setting list"],
    items: "settings",
    list: (admin) => admin.settings.list(),
    columns: {
      SETTING: ({ name }) => name,
      VALUE: ({ value }) => value,
      STORED: ({ stored }) => stored,
    },
  }),
  showing({
    name: "setting update",
    takes: "SETTING VALUE",
    summary: "change a setting for the whole cluster, without a restart",
    examples: ["setting update max_concurrent_shard_moves 4"],
    show(admin, { args: [name, value] }) {
      if (!/^\d{1,15}$/.test(value!)) usageError(`VALUE is a whole number, not "${value}"`);
      return admin.settings.set(name!, Number(value));
    },
  }),
  showing({
    name: "setting reset",
    takes: "SETTING",
    summary: "return a setting to the control planes' configuration",
    examples: ["setting reset max_concurrent_shard_moves"],
    show: (admin, { args }) => admin.settings.set(args[0]!, null),
  }),
  listing({
    name: "bridge list",
    summary: "list which regions' streams may use which other regions' brokers",
    examples: ["bridge list"],
    items: "bridges",
    list: (admin) => admin.bridges.list(),
    columns: { SOURCE: ({ source }) => source, DESTINATION: ({ destination }) => destination },
  }),
  doing({
    name: "bridge create",
    takes: "SOURCE DESTINATION",
    summary: "let streams of one region be placed on brokers of another",
    examples: ["bridge create eu-west eu-north"],
    done: "added",
    run: (admin, { args }) => admin.bridges.add({ source: args[0]!, destination: args[1]! }),
  }),
  doing({
    name: "bridge delete",
    takes: "SOURCE DESTINATION",
    summary: "remove a bridge; shards that used it move back",
    examples: ["bridge delete eu-west eu-north"],
    done: "removed",
    run: (admin, { args }) => admin.bridges.remove({ source: args[0]!, destination: args[1]! }),
  }),
];
