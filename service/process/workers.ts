// The names of a machine's workers (spec/operations.md §16.5). Rule: a node id alone tells which
// machine a broker runs on, so that nothing else has to be stored or sent.

/** The most workers of one `felix server`; its certificate names them all. */
export const MAX_WORKERS = 16;

const WORKER_ID = /^(node-\d+)\.worker-([2-9]|1[0-6])$/;

/** The node id of a machine's worker, counted from 1. The first has the machine's name. */
export function workerId(machine: string, worker: number): string {
  return worker === 1 ? machine : `${machine}.worker-${worker}`;
}

/** The machine of a broker. A broker that is not an additional worker is its own machine. */
export function machineOf(nodeId: string): string {
  return WORKER_ID.exec(nodeId)?.[1] ?? nodeId;
}

/** A broker's number on its machine, from 1. */
export function workerOf(nodeId: string): number {
  return Number(WORKER_ID.exec(nodeId)?.[2] ?? 1);
}

/** The name of a worker's directory within its machine's data directory. */
export function workerDirectory(worker: number): string {
  return worker === 1 ? "broker" : `broker-${worker}`;
}
