// Stream actions: create, edit, delete and publish.

import type { StreamInfo } from "@felix/client/admin";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action, flag } from "../ui/action.tsx";
import { CONSISTENCIES, initialConsistency, namedConsistency } from "./consistency.ts";

/** The dialog that creates a stream or queue, with the settings that are fixed at creation. */
export function CreateStream(
  { kind = "stream", onDone }: { kind?: "stream" | "queue"; onDone: () => void },
): JSX.Element {
  const { admin, command } = useScope();
  return (
    <Action
      label={`Create ${kind}`}
      needs={[["stream.create"]]}
      title={`Create a ${kind}`}
      tone="primary"
      fields={{
        name: { label: "Name" },
        shards: { label: "Shards", kind: "count", initial: 1, hint: "Cannot be changed later." },
        replicas: {
          label: "Replicas",
          kind: "count",
          isOptional: true,
          hint: "Empty: the cluster's default.",
        },
        consistency: { label: "Consistency", kind: CONSISTENCIES, initial: "default" },
      }}
      command={({ name, shards, replicas, consistency }) =>
        command(
          ...[kind, "create", name || "NAME", flag("shards", shards)],
          flag("replication-factor", replicas),
          flag("consistency", consistency.replace("default", "")),
        )}
      run={async ({ name, shards, replicas, consistency }) => {
        await admin.streams.create({
          name,
          kind,
          shards: Number(shards),
          ...replicas && { replicationFactor: Number(replicas) },
          ...namedConsistency(consistency),
        });
        return `Created ${name}`;
      }}
      onDone={onDone}
    />
  );
}

/** The dialog that changes a stream's retention and replication. */
export function EditStream(
  { stream, onDone }: { stream: StreamInfo; onDone: () => void },
): JSX.Element {
  const { admin, command } = useScope();
  const { name, retention, replicationFactor } = stream;
  const bound = {
    kind: "count",
    isOptional: true,
    hint: "Empty: the stream sets no limit.",
  } as const;
  return (
    <Action
      label="Edit"
      needs={[["stream.manage", name]]}
      title={`Edit ${name}`}
      effect="Records beyond a lower retention limit are deleted permanently."
      fields={{
        age: { ...bound, label: "Maximum age in seconds", initial: retention.maxAgeSeconds },
        size: { ...bound, label: "Maximum size in bytes", initial: retention.maxSizeBytes },
        replicas: { label: "Replicas", kind: "count", initial: replicationFactor },
        consistency: {
          label: "Consistency",
          kind: CONSISTENCIES,
          initial: initialConsistency(stream),
          hint: "Default: quorum if a single replica is raised, otherwise unchanged.",
        },
      }}
      command={({ age, size, replicas, consistency }) =>
        command(
          ...["stream", "update", name],
          flag("max-age-seconds", age || (retention.maxAgeSeconds ? "0" : "")),
          flag("max-size-bytes", size || (retention.maxSizeBytes ? "0" : "")),
          flag("replication-factor", replicas),
          flag("consistency", consistency.replace("default", "")),
        )}
      run={async ({ age, size, replicas, consistency }) => {
        await admin.streams.update(name, {
          retention: { maxAgeSeconds: Number(age) || null, maxSizeBytes: Number(size) || null },
          replicationFactor: Number(replicas),
          ...namedConsistency(consistency),
        });
        return `Updated ${name}`;
      }}
      onDone={onDone}
    />
  );
}

export function DeleteStream({ name, onDone }: { name: string; onDone: () => void }): JSX.Element {
  const { admin, command } = useScope();
  return (
    <Action
      label="Delete"
      needs={[["stream.manage", name]]}
      title={`Delete ${name}?`}
      tone="danger"
      effect="Its records, consumer groups and jobs are deleted permanently."
      command={() => command("stream", "delete", name, { yes: true })}
      run={() => admin.streams.delete(name).then(() => `Deleted ${name}`)}
      onDone={onDone}
    />
  );
}

/** Publishes one record. */
export function Publish({ name, onDone }: { name: string; onDone: () => void }): JSX.Element {
  const { data, command } = useScope();
  return (
    <Action
      label="Publish"
      needs={[["stream.append", name]]}
      title={`Publish to ${name}`}
      tone="primary"
      fields={{
        payload: { label: "Payload", kind: "lines" },
        key: {
          label: "Routing key",
          isOptional: true,
          hint: "Records with one key go to one shard.",
        },
      }}
      command={({ payload, key }) => command("pub", name, payload, flag("key", key))}
      run={async ({ payload, key }) => {
        const { shard, offset } = await (await data()).stream(name).publish(
          payload,
          key ? { key } : {},
        );
        return offset === null ? "Published" : `Published at ${shard ?? 0}:${offset}`;
      }}
      onDone={onDone}
    />
  );
}
