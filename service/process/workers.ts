// The names of a machine's workers (spec/operations.md §16.5). Rule: a node id alone identifies the
// broker's machine, so that nothing else has to be stored or sent.

/** Maximum workers of one `felix server`; the machine's certificate names all of them. */
export const MAX_WORKERS = 16;

const WORKER_ID = /^(node-\d+)\.worker-([2-9]|1[0-6])$/;

/** The node id of a machine's worker, counted from 1. The first has the machine's name. */
export function workerId(machine: string, worker: number): string {
  return worker === 1 ? machine : `${machine}.worker-${worker}`;
}

/** Maps a broker's node id to its machine's name by removing any `.worker-N` suffix. */
export function machineOf(nodeId: string): string {
  return WORKER_ID.exec(nodeId)?.[1] ?? nodeId;
}

/** A broker's worker number on its machine, starting at 1. */
export function workerOf(nodeId: string): number {
  return Number(WORKER_ID.exec(nodeId)?.[2] ?? 1);
}

/** The name of a worker's directory within its machine's data directory. */
export function workerDirectory(worker: number): string {
  return worker === 1 ? "broker" : `broker-${worker}`;
}
