// Derives the problems that need an operator's attention, most urgent first. Pure.

import type { Finding as ClusterFinding, NodeInfo, ShardCopies } from "@felix/client/admin";
import { offeredCommand } from "@felix/client/internal";
import { href } from "../route.ts";
import { plural } from "../ui/format.ts";
import type { Activity } from "./activity.ts";
import { brokerFindings } from "./broker_findings.ts";
import type { Finding } from "./finding.ts";
import type { BrokerState } from "./traffic.ts";

/** Data about the cluster and one namespace, from which the overview's problem list is built. */
export interface Evidence {
  readonly namespace: string;
  /** Problems that the control plane reports; if absent, derived from `nodes` and `shards`. */
  readonly reported?: readonly ClusterFinding[];
  readonly nodes: readonly NodeInfo[];
  /** The brokers that returned statistics. */
  readonly states: readonly BrokerState[];
  readonly nowMs: number;
  /** The shards that lack replicas or a leader. */
  readonly shards: readonly ShardCopies[];
  readonly groups: ReturnType<Activity["groups"]>;
  /** The error of each unreadable stream, by stream name. */
  readonly failures: ReadonlyMap<string, Error>;
}

const TONES = { critical: "bad", warning: "warn", notice: "plain" } as const;
const URGENCY = { cause: 0, bad: 1, warn: 2, lastResort: 3, plain: 4 } as const;

export function findingsOf(evidence: Evidence): Finding[] {
  const { namespace, reported, nodes, states, nowMs, shards, groups, failures } = evidence;
  const brokers = href(namespace, "cluster");
  const isLeaderless = ({ leader, unavailable }: ShardCopies) => leader === null || unavailable;
  const leaderless = shards.filter(isLeaderless);
  const lacking = shards.filter((shard) => shard.underReplicated && !isLeaderless(shard));
  const shardText = (some: readonly ShardCopies[]) =>
    `${plural(some.length, "shard")} of ${
      listed(some.map((each) => `${each.namespace}/${each.name}`))
    }`;
  const unfinished = (lag: number, follows: string | undefined) =>
    plural(lag, follows ? "unfinished final run" : "unfinished record");
  const findings: (Finding | false)[] = [
    ...(reported ?? []).map(({ code, severity, problem, advice, command }): Finding => ({
      kind: capitalized(code.replace(/^ca_/, "CA_").replaceAll("_", " ")),
      tone: TONES[severity],
      text: capitalized(problem),
      href: brokers,
      remedy: `${capitalized(advice)}${command === undefined ? "." : ":"}`,
      ...(command === undefined ? {} : { command }),
    })),
    leaderless.length > 0 && {
      kind: "No leader",
      tone: "bad",
      text: shardText(leaderless),
      href: brokers,
      remedy: "They are unavailable. Start the brokers that hold their replicas.",
      command: "felix shard list",
    },
    ...nodes.filter(({ node }) => node.status.lifecycle === "down").map(({ node }): Finding => ({
      kind: "Broker down",
      tone: "bad",
      text: node.nodeId,
      href: brokers,
      remedy: "It sends no heartbeats. Read its log and start it again.",
      command: offeredCommand(["node", "show", node.nodeId]),
    })),
    failures.size > 0 && {
      kind: "Unreadable",
      tone: "bad",
      text: listed([...failures.keys()]),
      href: href(namespace, "streams", [...failures.keys()][0]!, "shards"),
      remedy: `Check the leaders of the shards: ${[...failures.values()][0]!.message}`,
    },
    ...states.flatMap((state) =>
      // Omit a broker's disk and certificate problems if the control plane supplied its own problem
      // list, which already covers them.
      brokerFindings(
        reported ? { ...state, isFull: false, disk: null, certificate: null } : state,
        brokers,
        nowMs,
      )
    ),
    lacking.length > 0 && {
      kind: "Under-replicated",
      tone: "warn",
      text: shardText(lacking),
      href: brokers,
      remedy: "Start the missing brokers or add one. Replicas are then restored automatically.",
      command: "felix placement replication --lacking",
    },
    ...groups.map(({ stream, group, blocked = 0 }): Finding | false =>
      blocked > 0 && {
        kind: "Blocked group",
        tone: "warn",
        text: `${plural(blocked, "blocking record")} in ${stream} / ${group}`,
        href: href(namespace, "queues", stream, group),
        remedy: "Later records wait until the handler succeeds. Fix it, or dead-letter the record.",
      }
    ),
    ...groups.filter(({ deadLetters }) => deadLetters > 0).map((
      { stream, group, deadLetters, follows },
    ): Finding => ({
      kind: "Dead letters",
      tone: "warn",
      text: `${
        plural(deadLetters, follows ? "dead final run" : "dead job")
      } in ${stream} / ${group}`,
      href: href(namespace, "queues", stream, group, "dead"),
      remedy: follows
        ? "Their jobs have ended, but onEnd has failed. Fix the cause, then retry the runs."
        : "Read the errors and fix the cause, then retry or discard the jobs.",
    })),
    ...groups.filter(({ isLagGrowing }) => isLagGrowing).map((
      { stream, group, lag, follows },
    ): Finding => ({
      kind: "Growing lag",
      tone: "warn",
      text: `${unfinished(lag, follows)} in ${stream} / ${group}`,
      href: href(namespace, "queues", stream, group),
      remedy: follows
        ? "Add workers that have onEnd. If none needs it any more, delete this group."
        : "Add workers, or check that they run and that the queue is not paused.",
    })),
  ];
  return findings.filter((finding) => finding !== false)
    .sort((one, other) => rankOf(one) - rankOf(other));
}

/** By urgency, except that a cause precedes its effects, and advice that loses data follows. */
function rankOf({ kind, tone, remedy, command = "" }: Finding): number {
  if (kind === "Broker down") return URGENCY.cause;
  const losesData = `${remedy} ${command}`.includes(" shard abandon ");
  return losesData ? URGENCY.lastResort : URGENCY[tone];
}

/** Capitalizes the first word, unless it is an id such as `node-1`. */
function capitalized(text: string): string {
  return text.replace(/^[a-z](?=[a-z]*[ ,])/, (letter) => letter.toUpperCase());
}

/** Joins the first three distinct names with commas, followed by "and N more". */
function listed(all: readonly string[]): string {
  const names = [...new Set(all)];
  return names.slice(0, 3).join(", ") + (names.length > 3 ? ` and ${names.length - 3} more` : "");
}
