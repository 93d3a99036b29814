// A queue's settings. Rule: an edit sends only the settings that the user has changed.

import type { QueueSettings } from "@felix/client";
import type { JSX } from "preact";
import { Action, type Field, flag, refuseInput } from "../ui/action.tsx";
import { count, exactDuration } from "../ui/format.ts";
import { Card } from "../ui/layout.tsx";
import { useQuery } from "../ui/query.ts";
import { Loaded } from "../ui/states.tsx";
import { Table } from "../ui/table.tsx";
import type { Queue } from "./queue.ts";

type Name = Exclude<keyof QueueSettings, "paused">;

/** How a kind of value is edited and shown. Its text form is the same as in the CLI flag. */
interface Format {
  readonly field: Pick<Field, "kind" | "hint" | "isOptional">;
  readonly parse: (text: string) => unknown;
  readonly show: (first: number, second: number) => string;
}

const COUNT: Format = { field: { kind: "count", isOptional: true }, parse: Number, show: count };
const TIME: Format = {
  ...COUNT,
  field: { ...COUNT.field, hint: "Milliseconds" },
  show: exactDuration,
};
/** An empty retention is stored as "no limit". No value restores the default of a new queue. */
const RETENTION: Format = {
  ...TIME,
  field: { ...TIME.field, hint: "Milliseconds; 604800000 is 7 days. Empty: no limit" },
};
const RATE = pair(
  "max",
  "perMs",
  "Jobs/milliseconds, as 100/1000",
  (max, ms) => `${count(max)} per ${exactDuration(ms)}`,
);
const BACKOFF = pair(
  "baseMs",
  "maxMs",
  "First/highest in milliseconds, as 1000/60000",
  (base, max) => `${exactDuration(base)} to ${exactDuration(max)}`,
);

/** The label, format (or list of choices) and description of each editable setting. */
const SETTINGS: Readonly<
  Record<Name, readonly [label: string, Format | string[], meaning: string]>
> = {
  concurrency: ["Concurrency", COUNT, "Active jobs across all workers. Default: no limit."],
  keyConcurrency: ["Concurrency per key", COUNT, "With 1, the jobs of a key run in order."],
  keySlots: [
    "Slots of a key",
    ["started", "running"],
    "Which jobs count against the limit of their key.",
  ],
  rate: ["Rate limit", RATE, "Deliveries across all workers. Default: no limit."],
  keyRate: ["Rate limit per key", RATE, "Deliveries of each key. Default: no limit."],
  attempts: ["Attempts", COUNT, "Deliveries before a job is dead. Default: the broker's, 5."],
  backoff: ["Back-off", BACKOFF, "Bound of the delay between attempts. It doubles each time."],
  resultTtlMs: ["Result lifetime", TIME, "Default: a retention that you set, or an hour."],
  retentionMs: [
    "Retention",
    RETENTION,
    "Finished jobs are removed this long after they were due. A new queue has 7 days.",
  ],
  deadRetentionMs: ["Dead job retention", TIME, "Dead jobs are discarded after this time."],
  claims: ["Claims", ["leader", "durable"], "Durable claims survive a failover. Limits imply it."],
  keep: ["Keep unfinished jobs", ["true", "false"], "Retention spares unfinished and dead jobs."],
};
const NAMES = Object.keys(SETTINGS) as Name[];
/** A group of final runs has no limits per key, and the retention of its jobs' group. */
const FINAL_NAMES: readonly Name[] = ["concurrency", "rate", "attempts", "backoff", "claims"];

const EFFECT = "An empty Retention keeps finished jobs for ever, unless the stream or the broker " +
  "has a retention. Any other empty field restores the default. A lower retention deletes jobs " +
  "permanently.";

function pair(first: string, second: string, hint: string, show: Format["show"]): Format {
  const parse = (text: string) => {
    const [, one, other] = /^(\d+)\/(\d+)$/.exec(text) ?? [];
    if (one === undefined) refuseInput(`${text} is not valid. ${hint}.`);
    return { [first]: Number(one), [second]: Number(other) };
  };
  return { field: { isOptional: true, hint }, parse, show };
}

function textOf(value: QueueSettings[Name]): string {
  return typeof value === "object" ? Object.values(value ?? {}).join("/") : `${value ?? ""}`;
}

/** The settings, with a dialog that edits them. `followed`: the queue of a final run's job. */
export function Settings(
  { queue, followed }: { queue: Queue; followed: Queue | undefined },
): JSX.Element {
  const names = followed ? FINAL_NAMES : NAMES;
  const query = useQuery(
    async (): Promise<QueueSettings> => ({
      keySlots: "started",
      ...await (await queue.handle()).settings(),
    }),
    [],
  );
  const shown = (name: Name) => {
    const text = textOf(query.data![name]);
    const [, format] = SETTINGS[name];
    if (text === "" && format === RETENTION) return "no limit";
    if (text === "") return <span class="muted">default</span>;
    const [first, second] = text.split("/").map(Number);
    return Array.isArray(format) ? text : format.show(first!, second!);
  };
  const edit = query.data && (
    <Edit queue={queue} names={names} settings={query.data} onDone={query.reload} />
  );
  return (
    <Card title="Settings" tools={edit}>
      <Loaded query={query}>
        {() => (
          <Table
            label="Settings"
            rows={names}
            rowKey={(name) => name}
            columns={[
              ["Setting", (name) => SETTINGS[name][0]],
              ["Value", shown],
              ["Meaning", (name) => <span class="muted">{SETTINGS[name][2]}</span>, "remark"],
            ]}
          />
        )}
      </Loaded>
      {followed && (
        <p class="note muted">
          Final runs have no limits per key. Their retention is in{" "}
          <a href={followed.link("settings")}>the settings of {followed.group}</a>.
        </p>
      )}
    </Card>
  );
}

function Edit(
  { queue, names, settings, onDone }: {
    queue: Queue;
    names: readonly Name[];
    settings: QueueSettings;
    onDone: () => void;
  },
): JSX.Element {
  const fields = Object.fromEntries(names.map((name) => {
    const [label, format] = SETTINGS[name];
    const field = Array.isArray(format) ? { kind: format } : format.field;
    return [name, { label, initial: textOf(settings[name]), ...field }];
  }));
  const changes = (changed: Partial<Record<string, string>>) =>
    Object.entries(changed).map(([name, text]) => [name as Name, text!.trim()] as const);
  const valueOf = (name: Name, text: string) => {
    const [, format] = SETTINGS[name];
    if (Array.isArray(format)) return name === "keep" ? text === "true" : text;
    return text === "" ? null : format.parse(text);
  };
  const flagOf = (name: Name) => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return (
    <Action
      label="Edit"
      title={`Edit the settings of ${queue.name}`}
      needs={queue.needs.manage}
      effect={names.includes("retentionMs") ? EFFECT : "An empty field restores the default."}
      isEdit
      fields={fields}
      command={(_, changed) =>
        queue.command(
          "queue",
          "update",
          ...changes(changed).map(([name, text]) => flag(flagOf(name), text || "0")),
        )}
      run={async (_, changed) => {
        const patch = changes(changed).map(([name, text]) => [name, valueOf(name, text)]);
        await (await queue.handle()).configure(Object.fromEntries(patch));
        return `Updated ${queue.name}`;
      }}
      onDone={onDone}
    />
  );
}
