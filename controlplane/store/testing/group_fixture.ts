// A group of stores in one process: real connections on loopback, simulated disks, short waits.
// Used by tests only.

import { SimulatedDisk } from "@felix/storage";
import { freePorts } from "../../../tests/support/free_ports.ts";
import { poll } from "../../../tests/support/poll.ts";
import { RaftStore } from "../raft_store.ts";

/** Starts `size` members and waits until all are ready. */
export async function startGroup(size: number): Promise<RaftStore[]> {
  const ports = await freePorts(size);
  const members = ports.map((port, at) => ({ id: at + 1, address: `127.0.0.1:${port}` }));
  const stores = await Promise.all(ports.map((port, at) =>
    RaftStore.start({
      settings: {
        memberId: at + 1,
        clusterId: "test",
        directory: "/raft",
        members,
        hostname: "127.0.0.1",
        port,
        token: "a token for the members of a test",
        tls: null,
        initialState: "new",
        // Election timeouts are long, so that a test process starved of CPU keeps its leader.
        timing: { heartbeatMs: 30, electionMinMs: 1500, electionMaxMs: 2500 },
        snapshots: { everyEntries: 50, everyBytes: 2 ** 20, keptEntries: 20 },
        writeTimeoutMs: 10_000,
        readyMaxLag: 1000,
      },
      disk: new SimulatedDisk(),
      readTls: null,
      tell: () => {},
      failed: (error) => {
        throw error;
      },
    })
  ));
  await poll(() => stores.every(({ notReady }) => notReady === null));
  return stores;
}
