// Checks which certificates a cluster's machines serve between the steps of a CA rotation
// (spec/operations.md §16.4). Rule: a machine that does not respond fails the check.

import { connect } from "node:tls";
import { nodeName, SERVER_NAME } from "./directories.ts";
import type { ClusterFile, Machine } from "./directories.ts";

const TIMEOUT_MS = 3000;

/** The certificate that every machine must serve. */
export interface Expected {
  /** The CA that must have signed the certificate, in PEM. */
  readonly ca: string;
  /** The certificate's validity must not start before this time, in Unix milliseconds. */
  readonly startMs: number;
}

/** One line for each machine that does not serve the expected certificate. */
export async function laggingMachines(cluster: ClusterFile, expected: Expected): Promise<string[]> {
  const lines = await Promise.all(cluster.machines.map(async (machine) => {
    const { api, client } = cluster.ports;
    const [member, broker] = await Promise.all(
      [api, client].map((port) => problemAt(machine, port, expected)),
    );
    // Ignore a refused connection to the broker's port: a broker may run without a TCP listener.
    const problem = member ?? (broker === "ECONNREFUSED" ? null : broker);
    return problem ? [`${nodeName(machine)} (${machine.host}): ${problem}`] : [];
  }));
  return lines.flat();
}

function problemAt({ host }: Machine, port: number, expected: Expected): Promise<string | null> {
  const socket = connect({ host, port, servername: SERVER_NAME, ca: expected.ca });
  const { promise, resolve } = Promise.withResolvers<string | null>();
  const timer = setTimeout(() => resolve("no answer"), TIMEOUT_MS);
  socket.on("error", ({ code, message }: Error & { code?: string }) => {
    resolve(code === "ECONNREFUSED" ? code : message);
  });
  socket.on("secureConnect", () => {
    const isNew = Date.parse(socket.getPeerCertificate().valid_from) >= expected.startMs;
    resolve(isNew ? null : "it serves an earlier certificate");
  });
  return promise.finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
