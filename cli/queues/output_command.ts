// `felix job output`: prints what a job has written. Rule: the text after the last discard is the
// whole output, because a terminal or a pipe cannot take back what was printed.

import { JobError, type OutputItem } from "@felix/client";
import { fromJson } from "@felix/client/internal";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { bytesMember, joinBytes, printable } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { GROUP, queueOf } from "./job_commands.ts";

const ENDINGS = { dead: "is dead", cancelled: "was cancelled" } as const;

/** A chunk that is a JSON string is printed as its text, and any other as a line. */
function shown({ host }: Call, chunk: Uint8Array): Uint8Array {
  let value: unknown;
  try {
    value = fromJson(chunk);
  } catch {
    // The queue has another codec.
  }
  if (typeof value === "string") {
    return joinBytes([host.isOutputTerminal ? visible(value, "\n\t") : value]);
  }
  return joinBytes([host.isOutputTerminal ? printable(chunk, false) : chunk, "\n"]);
}

function objectOf(item: OutputItem<Uint8Array>): object {
  if (item.type !== "chunk") return item;
  const { data, ...rest } = item;
  return { ...rest, ...bytesMember("data", data) };
}

async function output(call: Call): Promise<void> {
  const { host } = call;
  const id = call.args[1]!;
  const follow = call.flags.has("follow");
  await using client = await call.connect();
  const texts: Uint8Array[] = [];
  const endLine = (): void => {
    if (host.isOutputTerminal && (texts.at(-1)?.at(-1) ?? 10) !== 10) host.out("\n");
  };
  let state: string | undefined;
  for await (const item of queueOf(client, call).job(id).output<Uint8Array>({ follow })) {
    if (item.type === "end") state = item.state;
    if (call.json) call.print(objectOf(item), "");
    else if (item.type === "chunk") {
      texts.push(shown(call, item.data));
      if (follow) host.out(texts.at(-1)!);
    } else if (item.type === "discard") {
      texts.length = item.keep;
      if (!follow) continue;
      host.out("\n");
      host.err("the job has discarded output; what still counts follows\n");
      host.out(joinBytes(texts));
    }
  }
  if (!follow) host.out(joinBytes(texts));
  endLine();
  const operation = "job.output";
  if (state === "expired") {
    throw new JobError(state, { message: `the output of job ${id} has expired`, operation });
  }
  if (follow && (state === "dead" || state === "cancelled")) {
    throw new JobError(state, { message: `job ${id} ${ENDINGS[state]}`, operation });
  }
}

export const OUTPUT_COMMAND: Command = {
  name: "job output",
  takes: "QUEUE ID",
  summary: "print a job's output so far: strings as they are, and other chunks as lines",
  flags: {
    follow: { summary: "continue until the job ends, and fail unless it completes" },
    ...GROUP,
  },
  examples: ["job output events welcome-ada", "job output events welcome-ada --follow --json"],
  run: output,
};
