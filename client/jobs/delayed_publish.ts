// A publish with `delayMs`: its records are stored as delayed jobs, without creating a consumer
// group.

import type { PublishOptions, PublishResult } from "../publish/publish_options.ts";
import type { RecordBlocks } from "../publish/record_blocks.ts";
import type { Route } from "../routing/route.ts";
import { contentOf } from "./job_content.ts";
import { refuse } from "../internal/arguments.ts";
import type { Jobs } from "./jobs.ts";

/** The records of one publish, and their shard by number or routing key. */
export interface DelayedRecords {
  readonly operation: string;
  readonly payloads: readonly Uint8Array[];
  readonly blocks: RecordBlocks | null;
  readonly to: number | Uint8Array;
}

/** Resolves when the records are stored; they get their offsets when they are due. */
export async function publishDelayed(
  jobs: Jobs,
  route: Route,
  { operation, payloads, blocks, to }: DelayedRecords,
  options: PublishOptions,
): Promise<PublishResult> {
  const { delayMs, expectedOffset } = options;
  if (expectedOffset !== undefined) {
    refuse("delayMs cannot be combined with expectedOffset", operation);
  }
  const { core, routes, brokers } = jobs.groups.context;
  const routed = payloads.map((payload, at) => (
    { job: contentOf(payload, blocks?.each[at], { delayMs }, jobs.newId, operation), to }
  ));
  const scope = { tenant: core.settings.tenant, group: "", route };
  const { shard } = (await jobs.add(scope, routed, operation, options))[0]!;
  return {
    offset: null,
    count: payloads.length,
    shard,
    broker: (routes.ownerOf(route, shard) ?? brokers.entry).address.text,
    forwarded: false,
    attempts: 1,
    mayBeDuplicated: false,
  };
}
