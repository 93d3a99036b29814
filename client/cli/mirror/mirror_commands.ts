// `felix mirror`: copies a stream from another cluster, shows the lag, and lets readers continue in
// the copy (spec/mirror.md). The general flags name the target's cluster; only `run` needs the
// source.

import { FelixError } from "../../errors/felix_error.ts";
import { SUBJECTS, YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { duration, table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { clusterOf } from "./client_cluster.ts";
import type { Offsets } from "./cluster.ts";
import { promote, translateOffsets } from "./promotion.ts";
import { runMirrors } from "./run_mirrors.ts";
import { findState, type MirrorState, requireState } from "./state.ts";
import {
  groupsNote,
  listText,
  type MirrorStatus,
  mirrorText,
  shardsOf,
  statusOf,
  worstLagMs,
} from "./status.ts";
import { MirrorStoppedError } from "./stop.ts";

const DEFAULT_MAX_LAG_MS = 60_000;

export const MIRROR_COMMANDS: readonly Command[] = [
  {
    name: "mirror run",
    takes: "STREAM...",
    summary: "Copy streams into this cluster, each record once, until stopped",
    flags: {
      source: { takes: "CONTEXT", summary: "the cluster that has STREAM; default this one" },
      as: { takes: "NAME", summary: "the name of the copy; default that of STREAM" },
      ...SUBJECTS,
      without: { takes: "FILTER", summary: "leave out matching subjects; may be repeated" },
      "route-by": {
        takes: "TOKEN",
        summary: "for more shards: the routing key was `subject`, or its Nth token",
      },
      once: { summary: "end after the records that the source has now" },
      "skip-gaps": { summary: "continue if records were removed before they were copied" },
      "metrics-bind": {
        takes: "ADDRESS",
        summary: "serve /metrics for Prometheus on PORT of loopback, or on HOST:PORT",
      },
    },
    examples: [
      "mirror run orders payments --source prod --metrics-bind 9470",
      "mirror run ledger --as ledger-2 --route-by 2 --once",
    ],
    run: (call) => runMirrors(call),
  },
  {
    name: "mirror show",
    takes: "[STREAM]",
    summary: "Show a stream mirror, or list all; fails if one has stopped or is behind",
    flags: {
      "max-lag-ms": { takes: "MS", summary: "the lag that counts as behind; default 60000" },
    },
    examples: ["mirror show", "mirror show orders --max-lag-ms 10000"],
    run: show,
  },
  {
    name: "mirror promote",
    takes: "STREAM",
    summary: "End a stream mirror, and start the source's groups where they were",
    flags: YES,
    examples: ["mirror promote orders --yes"],
    run: promoteMirror,
  },
  {
    name: "mirror offset",
    takes: "STREAM POSITION...",
    summary: "Translate next offsets in the source, as SHARD:OFFSET, to the mirror's",
    examples: ["mirror offset orders 0:1700 1:93"],
    run: showOffsets,
  },
];

async function show(call: Call): Promise<void> {
  const [stream] = call.args;
  const maxLagMs = call.flags.count("max-lag-ms") ?? DEFAULT_MAX_LAG_MS;
  await using client = await call.connect();
  const cluster = clusterOf(client);
  if (stream !== undefined) {
    const state = await requireState(cluster, stream);
    const status = statusOf(stream, state, Date.now(), maxLagMs);
    call.print(status, mirrorText(state, status));
    return checkHealth(state, status, maxLagMs);
  }
  const mirrors: [MirrorState, MirrorStatus][] = [];
  for (const name of await cluster.saved.names()) {
    const state = await findState(cluster, name);
    if (state !== null) mirrors.push([state, statusOf(name, state, Date.now(), maxLagMs)]);
  }
  call.print({ mirrors: mirrors.map(([, status]) => status) }, listText(mirrors));
  for (const [state, status] of mirrors) checkHealth(state, status, maxLagMs);
}

/** @throws {FelixError} `mirror_stopped` or `mirror_behind` */
function checkHealth(state: MirrorState, { stream, status }: MirrorStatus, maxLagMs: number): void {
  if (status === "behind") {
    const message = `${stream} may lack records that are over ${maxLagMs} ms old; check that ` +
      "`felix mirror run` is running and reaches the source";
    throw new FelixError("mirror_behind", { message, operation: "mirror" });
  }
  if (status !== "stopped") return;
  for (const [shard, { stopped }] of state.shards.entries()) {
    if (stopped === null) continue;
    const message = `shard ${shard} of ${stream} has stopped: ${stopped.message}`;
    throw new MirrorStoppedError(stopped.reason, message);
  }
}

async function promoteMirror(call: Call): Promise<void> {
  const [stream = ""] = call.args;
  await using client = await call.connect();
  const cluster = clusterOf(client);
  await requireState(cluster, stream);
  call.confirm(`End the stream mirror ${stream} permanently?`);
  const promotion = await promote(cluster, stream).catch(async (error) => {
    const saved = await findState(cluster, stream).catch(() => null);
    if (saved?.isPromoted && !call.json) {
      call.host.err(
        `warning: ${visible(stream)} is promoted, but its groups may not have been started; ` +
          "promote it again before you start their consumers\n",
      );
    }
    throw error;
  });
  const { state, groups, kafkaGroups, refusals } = promotion;
  const rows = [
    ...groups.map(({ group, shard, offset, moved }) => {
      return [group, `${shard}`, `${offset}`, moved ? "started" : "kept its position"];
    }),
    ...kafkaGroups.map(({ group, shard, offset }) => {
      return [group, `${shard}`, `${offset}`, "set it with Kafka's tools"];
    }),
  ];
  const warnings = promotionWarnings(state, Date.now());
  const text = rows.length === 0 ? "" : table(["GROUP", "SHARD", "OFFSET", "RESULT"], rows);
  const title = `${visible(stream)} is promoted\n`;
  const reasons = refusals.map(({ message }) => message);
  call.print({ stream, groups, kafkaGroups, warnings, refusals: reasons }, title + text);
  for (const warning of call.json ? [] : warnings) call.host.err(`warning: ${visible(warning)}\n`);
  const [refusal] = refusals;
  if (refusal === undefined) return;
  refusal.message = `groups were not started: ${reasons.join("; ")}`;
  throw refusal;
}

/** What the promoted stream lacks, or may lack. */
export function promotionWarnings(state: MirrorState, nowMs: number): string[] {
  const warnings = state.shards.flatMap(({ stopped, position, sourceEnd }, shard) => {
    if (stopped !== null) return [`shard ${shard} had stopped (${stopped.reason})`];
    if (position === null) return [`no relay has reported on shard ${shard}`];
    const lag = sourceEnd - position.source.next;
    return lag > 0 ? [`shard ${shard} was ${lag} offsets behind at its last report`] : [];
  });
  // A relay that died while it was current has left a last report without any lag.
  const lagMs = worstLagMs(shardsOf(state, nowMs));
  if (lagMs > DEFAULT_MAX_LAG_MS && lagMs < Infinity) {
    warnings.push(
      `the copy was last complete ${duration(lagMs)} ago; newer records may be missing`,
    );
  }
  for (const { name, deadLetters = 0 } of state.groups?.groups ?? []) {
    if (deadLetters === 0) continue;
    warnings.push(
      `the group ${name} had dead letters or redriven records in the source (${deadLetters}); ` +
        "they are not dead letters here, and it may not receive them again",
    );
  }
  const note = groupsNote(state);
  return note === null ? warnings : [...warnings, note];
}

async function showOffsets(call: Call): Promise<void> {
  const [stream = "", ...positions] = call.args;
  const given = offsetsOf(positions);
  await using client = await call.connect();
  const next = await translateOffsets(clusterOf(client), stream, given);
  const lines = Object.entries(next).map(([shard, offset]) => `${shard}:${offset}\n`);
  call.print({ stream, next }, lines.join(""));
}

function offsetsOf(positions: readonly string[]): Offsets {
  const offsets: Record<number, number> = {};
  for (const text of positions) {
    const [, shard, offset] = /^(\d{1,9}):(\d{1,15})$/.exec(text) ??
      usageError(`a position is SHARD:OFFSET, not ${JSON.stringify(text)}`);
    if (Number(shard) in offsets) usageError(`shard ${shard} has two positions`);
    offsets[Number(shard)] = Number(offset);
  }
  return offsets;
}
