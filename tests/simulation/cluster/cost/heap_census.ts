// Counts what this thread keeps alive, from a heap snapshot.

import { Buffer } from "node:buffer";
import { getHeapSnapshot } from "node:v8";

/** The holders whose contents do not count, each with its reason. */
const EXEMPT = [
  // These stand for the hardware.
  /^Simulated(Disk|File)\./,
  // Caches with a small fixed bound.
  /^(WriterPool.#free|Verdicts.#entries|TokenGrants.#memo|Feed.#items|Orphans.#states)$/,
  /^(GroupStreams.#(streams|unended)|ConnectionActivity.#polls)$/,
  // A token counts as one object, however many permissions it has.
  /^TokenGrants.#patterns$/,
  // These are weak references, which go some time after a garbage collection.
  /^(AbortSignal\.|RouteTable.#known$)/,
  // A deleted shard's last generation fences its former replicas, and so has to stay.
  /^Metadata.generations$/,
];
const BUILT_IN = /^(system|Object$|Array$|Map$|Set$|Promise$|Generator$|\w+Array$|ArrayBuffer$)/;

/**
 * Calls `count` for each live object, buffer and name of an activity. `holder` is the nearest class
 * and field that keep it alive.
 */
export function heapCensus(count: (what: string, amount: number, holder: string) => void): void {
  const [stream, chunks] = [getHeapSnapshot(), [] as Uint8Array[]];
  for (let chunk; (chunk = stream.read()) !== null;) chunks.push(chunk);
  const { snapshot: { meta }, nodes, edges, strings } = JSON.parse(`${Buffer.concat(chunks)}`);
  const width = meta.node_fields.length;
  const [type, name, size, edgeCount] = ["type", "name", "self_size", "edge_count"]
    .map((field) => meta.node_fields.indexOf(field));
  const firstEdges = [0];
  for (let at = 0; at < nodes.length; at += width) {
    firstEdges.push(firstEdges.at(-1)! + 3 * nodes[at + edgeCount]);
  }
  const holders = new Map([[0, "the runtime"]]);
  for (const [at, holder] of holders) {
    const [kind, label] = [meta.node_types[0][nodes[at + type]], strings[nodes[at + name]]];
    if (/^(WeakRef|FinalizationRegistry|system \/ WeakCell)$/.test(label)) continue;
    if (label === "system / JSArrayBufferData") count("buffer bytes", nodes[at + size], holder);
    else if (kind === "object" && !label.startsWith("system")) count(`live ${label}`, 1, holder);
    // A set of names holds no object.
    else if (kind === "string" && /name-1\d{6}/.test(label)) count("live names", 1, holder);
    const isClass = kind === "object" && !BUILT_IN.test(label);
    for (let edge = firstEdges[at / width]!; edge < firstEdges[at / width + 1]!; edge += 3) {
      const [relation, to] = [meta.edge_types[0][edges[edge]], edges[edge + 2]];
      if (relation === "weak" || holders.has(to)) continue;
      const isField = isClass && relation === "property";
      const field = isField ? `${label}.${strings[edges[edge + 1]]}` : holder;
      if (!isField || !EXEMPT.some((exempt) => exempt.test(field))) holders.set(to, field);
    }
  }
}
