// Lets tests simulate network partitions (spec/replication.md §4.3). The file lists unreachable
// broker ids, one per line, and is read on every use so that changes apply immediately.

/** Returns a check for whether the file at `path` lists a broker; always false without a file. */
export function partitionFile(path: string | null): (node: string) => boolean {
  if (path === null) return () => false;
  return (node) => {
    try {
      return Deno.readTextFileSync(path).split("\n").some((line) => line.trim() === node);
    } catch {
      return false;
    }
  };
}
