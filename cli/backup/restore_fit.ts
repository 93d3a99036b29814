// Adapts what a backup refers to, such as machines, Kafka groups and the time, to the place where
// it is restored (spec/backup.md §5). Pure. Rule: what cannot be adapted is named in a note.

import { holdsKafkaGroups, labelOf, piecesIn } from "./manifest.ts";
import type { Entry, Manifest, Resource } from "./manifest.ts";

/** A stream or cache of the backup, and the names that it is restored under. */
export interface Selected {
  readonly source: Resource;
  readonly target: Resource;
}

/** Whether an entry is about the old cluster's machines. Backups of 0.3.0 have such entries. */
export function isAboutMachines({ type, name }: Entry): boolean {
  return type === "setting" && name!.startsWith("removed_member.");
}

/** Sets the members of each target that depend on its new place. */
export function fitted(
  selected: readonly Selected[],
  manifest: Manifest,
  nowMs: number,
): Selected[] {
  const tenants = new Set(
    selected.map(({ target }) => target).filter(holdsKafkaGroups).map((each) => each.tenant_id),
  );
  const backupAge = Math.max(0, Math.ceil((nowMs - Date.parse(manifest.started_at)) / 1000));
  return selected.map(({ source, target: { original_incarnation: earlier, ...target } }) => {
    // Committed offsets that are restored with a topic refer to its incarnation in the backup.
    if (target.durable === true && tenants.has(target.tenant_id)) {
      Object.assign(target, { original_incarnation: earlier ?? source.incarnation ?? 0 });
    }
    const maxAge = maxAgeOf(target);
    if (maxAge !== null && isCopy({ source, target })) {
      const max_age_seconds = Math.min(maxAge + backupAge, Number.MAX_SAFE_INTEGER);
      target.retention = { ...target.retention, max_age_seconds };
    }
    return { source, target };
  });
}

/** What the operator would not expect of a stream that is about to be restored. */
export function* notesOn(
  { source, target }: Selected,
  manifest: Manifest,
  isWhole: boolean,
  nowMs: number,
): Generator<string> {
  if (target.stream === undefined || piecesIn(manifest, source).length === 0) return;
  const label = labelOf(target);
  const maxAge = maxAgeOf(target);
  const backupAge = (nowMs - Date.parse(manifest.started_at)) / 1000;
  // A recent backup loses only records that were about to expire anyway.
  if (maxAge !== null && backupAge > maxAge / 10) {
    yield backupAge > maxAge
      ? `retention is about to remove the records of ${label}, which are older than ${maxAge} s: ` +
        "to read them, restore it with --as, under a name whose retention is longer"
      : `retention removes the records of ${label} ${maxAge} s after they were first published: ` +
        "to keep them longer, raise its --max-age-seconds";
  }
  const hasGroups = manifest.metadata.caches.some((each) =>
    holdsKafkaGroups(each) && each.tenant_id === source.tenant_id &&
    piecesIn(manifest, each).length > 0
  );
  if (!isWhole && hasGroups && !isCopy({ source, target })) {
    yield `the offsets of Kafka groups on ${label} are not restored: before its consumers start, ` +
      "set them with kafka-consumer-groups.sh --reset-offsets, or auto.offset.reset applies";
  }
}

/** Whether it is restored under another name. */
export function isCopy({ source, target }: Selected): boolean {
  return labelOf(source) !== labelOf(target);
}

function maxAgeOf({ retention, cleanup_policy }: Resource): number | null {
  return cleanup_policy === "compact" ? null : retention?.max_age_seconds ?? null;
}
