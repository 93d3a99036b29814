// `felix mirror promote`: promotes the named mirrors at the same time, and reports on each in the
// order of the arguments (spec/mirror.md §5). A mirror that fails or waits holds up no other.

import type { Call } from "../call.ts";
import { duration, table } from "../output/text.ts";
import { visible } from "../output/visible_text.ts";
import { clusterOf } from "./client_cluster.ts";
import type { MirrorCluster } from "./cluster.ts";
import { promote, type Promotion } from "./promotion.ts";
import { credible, findState, type MirrorState, requireState } from "./state.ts";
import { DEFAULT_MAX_LAG_MS, groupsNote, shardsOf, worstLagMs } from "./status.ts";

/** Runs the command. It fails with the code of the first mirror that has failed. */
export async function promoteMirrors(call: Call): Promise<void> {
  const streams = [...new Set(call.args)];
  const isSingle = streams.length === 1;
  const names = streams.join(", ");
  await using client = await call.connect();
  const cluster = clusterOf(client);
  if (isSingle) await requireState(cluster, names);
  await call.confirmInNamespace(
    `End the stream ${isSingle ? "mirror" : "mirrors"} ${names} permanently?`,
  );
  const running = streams.map((stream) => {
    return { stream, settled: Promise.allSettled([promote(cluster, stream)]) };
  });
  const failures = new Map<string, Error>();
  for (const { stream, settled } of running) {
    const [outcome] = await settled;
    if (outcome.status === "rejected") {
      await warnIfPromoted(call, cluster, stream);
      failures.set(stream, outcome.reason);
      continue;
    }
    const refusal = report(call, stream, outcome.value, isSingle ? "" : `${stream}: `);
    if (refusal !== null) failures.set(stream, refusal);
  }
  const [first] = failures.values();
  if (first === undefined) return;
  if (!isSingle) {
    const reasons = [...failures].map(([stream, { message }]) => `${stream}: ${message}`);
    first.message = `${failures.size} of ${streams.length} promotions failed. ${
      reasons.join(". ")
    }`;
  }
  throw first;
}

async function warnIfPromoted(call: Call, cluster: MirrorCluster, stream: string): Promise<void> {
  const saved = await findState(cluster, stream).catch(() => null);
  if (!saved?.isPromoted || call.json) return;
  call.host.err(
    `warning: ${visible(stream)} is promoted, but its groups may not have been started; ` +
      "promote it again before you start their consumers\n",
  );
}

/** Prints a promotion, with `label` before each warning. Returns why groups were not started. */
function report(call: Call, stream: string, promotion: Promotion, label: string): Error | null {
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
  for (const warning of call.json ? [] : warnings) {
    call.host.err(`warning: ${visible(label + warning)}\n`);
  }
  const [refusal] = refusals;
  if (refusal === undefined) return null;
  refusal.message = `groups were not started: ${reasons.join("; ")}`;
  return refusal;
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
  if (state.shards.some(({ completeMs }) => completeMs !== credible(completeMs, nowMs))) {
    warnings.push("the relay's clock was ahead of this one, so the age of the copy is unknown");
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
