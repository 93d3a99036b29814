// Opens a member's peer listeners (spec/raft.md §7). Rule: a member with a fallback address starts
// if it can listen on either address, and leaves the fallback port to a peer that is listed on it.

import { createServer } from "node:net";
import { PeerListener } from "../peers/peer_listener.ts";
import type { PeerListenerOptions } from "../peers/peer_listener.ts";
import type { MemberOptions, MemberSettings } from "./settings.ts";

/** Returns one or two listeners. If none opens, throws the error of the main address. */
export async function openListeners(
  options: PeerListenerOptions,
  { hostname, port, fallback, members }: Pick<
    MemberSettings,
    "hostname" | "port" | "fallback" | "members"
  >,
  tell: MemberOptions["tell"],
): Promise<PeerListener[]> {
  const addresses = [{ hostname, port }];
  if (fallback !== undefined) {
    const hosts = members.filter(({ address }) => address.endsWith(`:${fallback.port}`))
      .map(({ address }) => address.replace(/^\[|\]?:\d+$/g, ""));
    if (!(await Promise.all(hosts.map(isThisMachine))).includes(true)) addresses.push(fallback);
  }
  const results = await Promise.allSettled(
    addresses.map(({ hostname, port }) => PeerListener.open(options, hostname, port)),
  );
  const listeners = results.flatMap((each) => each.status === "fulfilled" ? [each.value] : []);
  const main = results[0]!;
  if (main.status === "fulfilled") return listeners;
  if (listeners.length === 0) throw main.reason;
  tell("listed_port_unavailable", {
    reason: String(main.reason),
    hint: `forward port ${port} to port ${listeners[0]!.port}, or free it and restart this member`,
  });
  return listeners;
}

/** Only an address of this machine can be bound. */
function isThisMachine(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.on("error", () => resolve(false));
    server.listen(0, host, () => server.close(() => resolve(true)));
  });
}
