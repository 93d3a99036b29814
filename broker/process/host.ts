// The machine resources that a broker process uses: disk, network, signals and the probe listener.
// A simulation passes its own host to run the production start-up and shutdown path in memory.

import { listenToProbes, ProcessRequests, readFileOrNull } from "@felix/service";
import type { Listener, ProbeRoutes } from "@felix/service";
import { RealDisk } from "@felix/storage";
import type { Disk } from "@felix/storage";
import { nativeTransport, tcpTransport } from "@felix/transport";
import type { Transport } from "@felix/transport";
import { quicheTransport } from "@felix/transport/quiche";
import type { listenToSockets } from "@felix/transport/sockets";
import type { BrokerSettings } from "../config/settings.ts";
import { followCaFile } from "./cluster/ca_file.ts";
import { replaceFile } from "./files.ts";
import { faultyDisk } from "./storage_faults.ts";

export type StopRequests = Pick<ProcessRequests, "toldToStop" | "handle" | "close">;

export type ProbeListener = Pick<Listener, "address" | "port" | "stop">;

export interface BrokerHost {
  /** Called once the broker serves. */
  readonly onReady?: () => void;
  /** The file system that holds the data directory. */
  readonly disk: Disk;
  /** Engine of the client listeners. */
  readonly clientTransport: Transport;
  /** Engine of TCP connections with clients and brokers. If absent, TCP is not used. */
  readonly tcpTransport?: Transport;
  /** Engine of the QUIC connections between brokers. */
  readonly peerTransport: Transport;
  /** Opens the Kafka listener. Default: on a real socket. */
  readonly listenToSockets?: typeof listenToSockets;
  /** The `fetch` used for requests to the control plane and key servers. */
  readonly fetch: typeof fetch;
  /** Reads a small text file of the data directory; `null` if it does not exist. */
  readText(path: string): string | null;
  /** Replaces a small text file atomically, without an fsync. */
  replaceText(path: string, text: string): void;
  /** Starts listening for stop and reload requests. */
  listenToRequests(): StopRequests;
  /** Serves health probes and metrics; rejects if the address cannot be bound. */
  listenToProbes(routes: ProbeRoutes): Promise<ProbeListener>;
}

/** The real machine. `keyServerCa`: additional CAs that `fetch` trusts, in PEM. */
export function realHost(settings: BrokerSettings, keyServerCa: string | null): BrokerHost {
  const { storageFaultFile, quicEngine, stopWithStdin, metricsBind, controlplaneCa } = settings;
  const disk = new RealDisk();
  return {
    disk: storageFaultFile === null ? disk : faultyDisk(disk, storageFaultFile),
    clientTransport: quicEngine === "quiche" ? quicheTransport : nativeTransport,
    tcpTransport,
    peerTransport: nativeTransport,
    fetch: keyServerCa === null ? fetch : followCaFile(keyServerCa, controlplaneCa!).fetch,
    readText: readFileOrNull,
    replaceText: (path, text) => replaceFile(path, text, 0o600),
    listenToRequests: () => new ProcessRequests(stopWithStdin),
    listenToProbes: (routes) => listenToProbes(metricsBind, routes),
  };
}
