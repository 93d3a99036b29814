// Patches of a stream's retention and Kafka configs (spec/controlplane.md §7.10). Rule: the leader
// merges them into the stream's record one at a time, and proposes a plain `patch_stream`, which
// members of every release apply alike.

import { mergeStreamChanges, type StreamChanges } from "@felix/service/internal";
import { MAX_KAFKA_CONFIGS } from "../model/schemas.ts";
import type { Stream } from "../model/records.ts";
import type { ResourceKey, StreamPatch } from "../state/command.ts";
import { CommandRefused } from "../state/command_refused.ts";
import { streamOf } from "../state/commands/catalog_commands.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { LeaderRequests } from "./leader_requests.ts";

interface PatchRequest {
  readonly key: ResourceKey & { readonly stream: string };
  readonly patch: Omit<StreamPatch, "retention"> & StreamChanges;
}

/** Changes a stream, and returns it. Throws `CommandRefused` or `StoreUnavailable`. */
export type PatchStream = (request: PatchRequest) => Promise<Stream>;

/** Registers the leader's handler, and returns the function that any instance calls. */
export function answerStreamPatches(desk: LeaderRequests, store: MetadataStore): PatchStream {
  let turn: Promise<unknown> = Promise.resolve();
  return desk.add("patch_stream", (request: PatchRequest) => {
    const patched = turn.then(() => write(store, request));
    turn = patched.catch(() => {});
    return patched;
  });
}

async function write(store: MetadataStore, { key, patch: given }: PatchRequest): Promise<Stream> {
  await store.barrier();
  const { retention: _, retention_changes: __, kafka_configs: ___, ...plain } = given;
  const patch = { ...plain, ...mergeStreamChanges(streamOf(store.state, key), given) };
  if (Object.keys(patch.kafka_configs ?? {}).length > MAX_KAFKA_CONFIGS) {
    throw new CommandRefused("invalid", `kafka_configs: at most ${MAX_KAFKA_CONFIGS} configs`);
  }
  return await store.write({ op: "patch_stream", key, patch }) as Stream;
}
