// `felix group update`: changes the order and the subject filters of a consumer group.

import type { StreamGroupOptions } from "@felix/client";
import { settingsIn } from "@felix/client/internal";
import type { FelixGroup } from "@felix/client/internal";
import { SUBJECTS } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { type FlagTable, type FlagValues, usageError } from "../flags.ts";
import { checkExists, settingsText } from "./group_state.ts";

/** The flags that give settings to a group. */
export const GROUP_SETTINGS: FlagTable = {
  ordered: { summary: "deliver the records of one subject one at a time, in order" },
  "ordered-shard": { summary: "deliver all records of a shard one at a time, in order" },
  ...SUBJECTS,
};

/** The settings that `GROUP_SETTINGS` give. */
export function groupSettingsOf(flags: FlagValues): StreamGroupOptions {
  const subjects = flags.all("subject");
  const ordered = flags.has("ordered-shard") ? "shard" : flags.has("ordered");
  return { ...ordered && { ordered }, ...subjects.length > 0 && { subjects } };
}

async function update(call: Call): Promise<void> {
  const [stream, name] = call.args as [string, string];
  const { flags } = call;
  if (flags.has("ordered") && flags.has("unordered")) usageError("give --ordered or --unordered");
  if (flags.has("ordered-shard") && flags.has("unordered")) {
    usageError("give --ordered-shard or --unordered");
  }
  if (flags.has("subject") && flags.has("all-records")) {
    usageError("give --subject or --all-records");
  }
  const change = {
    ...flags.has("ordered") && { whole_shard: false },
    ...settingsIn(groupSettingsOf(flags)),
    ...flags.has("unordered") && { ordered: false },
    ...flags.has("all-records") && { subjects: [] },
  };
  if (Object.keys(change).length === 0) {
    usageError("give --ordered, --ordered-shard, --unordered, --subject or --all-records");
  }
  await using client = await call.connect();
  const group = client.group(stream, name) as FelixGroup;
  await checkExists(client, stream, name);
  await group.update(change);
  const description = await group.describe();
  const { ordered = false, subjects = null, wholeShard } = description;
  const settings = { group: name, ordered, subjects, ...wholeShard && { wholeShard } };
  call.printLine(settings, `${name} is ${settingsText(description)}`);
}

export const GROUP_SETTING_COMMANDS: readonly Command[] = [
  {
    name: "group update",
    takes: "STREAM GROUP",
    summary: "change a group's order or subject filters, for the records that it has yet to finish",
    flags: {
      ...GROUP_SETTINGS,
      unordered: { summary: "deliver records in parallel, whatever their subject" },
      "all-records": { summary: "remove the subject filters" },
    },
    examples: [
      "group update events billing --ordered",
      "group update events billing --subject 'orders.*.paid' --subject 'refunds.>'",
    ],
    run: update,
  },
];
