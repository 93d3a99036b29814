// Stream actions: create, edit, delete and publish.

import type { StreamInfo } from "@felix/client/admin";
import type { JSX } from "preact";
import { useScope } from "../scope.ts";
import { Action, type Field, flag, linesOf, refuseInput } from "../ui/action.tsx";
import { createNew } from "../ui/catalog.tsx";
import { parseBytes, parseSeconds } from "../ui/format.ts";
import { CONSISTENCIES, initialConsistency, namedConsistency } from "./consistency.ts";

const AGE_HINT = "A whole number of s, min, h or d, as 36 h.";
const SIZE_HINT = "For each shard. A whole number of B, KiB, MiB, GiB or TiB, as 2 GiB.";
const RETENTION: Readonly<Record<"age" | "size", Field>> = {
  age: { label: "Maximum age", kind: "name", isOptional: true, hint: AGE_HINT },
  size: { label: "Maximum size", kind: "name", isOptional: true, hint: SIZE_HINT },
};

/** The dialog that creates a stream or queue, with the settings that are fixed at creation. */
export function CreateStream(
  { kind = "stream", onDone }: { kind?: "stream" | "queue"; onDone: () => void },
): JSX.Element {
  const { admin, command } = useScope();
  return (
    <Action<"name" | "shards" | "replicas" | "consistency" | "age" | "size">
      label={`Create ${kind}`}
      needs={[["stream.create"]]}
      title={`Create a ${kind}`}
      tone="primary"
      fields={{
        name: { label: "Name", kind: "name" },
        shards: { label: "Shards", kind: "count", initial: 1, hint: "Cannot be changed later." },
        replicas: {
          label: "Replicas",
          kind: "count",
          isOptional: true,
          hint: "Empty: the cluster's default.",
        },
        consistency: { label: "Consistency", kind: CONSISTENCIES, initial: "default" },
        // A queue has a retention of its own, in its settings.
        ...kind === "stream" && RETENTION,
      }}
      command={({ name, shards, replicas, consistency, age = "", size = "" }) =>
        command(
          ...[kind, "create", name || "NAME", flag("shards", shards)],
          flag("replication-factor", replicas),
          flag("consistency", consistency.replace("default", "")),
          flag("max-age-seconds", `${parseSeconds(age) ?? age}`),
          flag("max-size-bytes", `${parseBytes(size) ?? size}`),
        )}
      run={async ({ name, shards, replicas, consistency, age = "", size = "" }) => {
        const maxAgeSeconds = parseSeconds(age);
        const maxSizeBytes = parseBytes(size);
        if (age && !maxAgeSeconds) refuseInput(`${age} is not an age. ${AGE_HINT}`);
        if (size && !maxSizeBytes) refuseInput(`${size} is not a size. ${SIZE_HINT}`);
        return await createNew(admin.streams, {
          name,
          kind,
          shards: Number(shards),
          ...replicas && { replicationFactor: Number(replicas) },
          ...namedConsistency(consistency),
          retention: { maxAgeSeconds, maxSizeBytes },
        });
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
      isEdit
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
      command={(_, { age, size, replicas, consistency = "default" }) =>
        command(
          ...["stream", "update", name],
          flag("max-age-seconds", age === "" ? "0" : age),
          flag("max-size-bytes", size === "" ? "0" : size),
          flag("replication-factor", replicas),
          flag("consistency", consistency.replace("default", "")),
        )}
      run={async (_, { age, size, replicas, consistency = "default" }) => {
        const limits = {
          ...age !== undefined && { maxAgeSeconds: Number(age) || null },
          ...size !== undefined && { maxSizeBytes: Number(size) || null },
        };
        await admin.streams.update(name, {
          ...Object.keys(limits).length > 0 && { retention: limits },
          ...replicas !== undefined && { replicationFactor: Number(replicas) },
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

function headerOf(line: string): [name: string, value: string] {
  const at = line.indexOf("=");
  if (at < 1) refuseInput(`${line} is not a header. Write it as NAME=VALUE.`);
  return [line.slice(0, at), line.slice(at + 1)];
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
        subject: { label: "Subject", kind: "name", isOptional: true, hint: "As orders.eu.7" },
        headers: {
          label: "Headers",
          kind: "lines",
          isOptional: true,
          hint: "One on each line, as NAME=VALUE",
        },
      }}
      command={({ payload, key, subject, headers }) =>
        command(
          "pub",
          name,
          payload,
          flag("key", key),
          flag("subject", subject),
          ...linesOf(headers).map((header) => ({ header })),
        )}
      run={async ({ payload, key, subject, headers }) => {
        const pairs = linesOf(headers).map(headerOf);
        const { shard, offset } = await (await data()).stream(name).publish(payload, {
          ...key && { key },
          ...subject && { subject },
          ...pairs.length > 0 && { headers: pairs },
        });
        return offset === null ? "Published" : `Published at ${shard ?? 0}:${offset}`;
      }}
      onDone={onDone}
    />
  );
}
