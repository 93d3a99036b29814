// Stands in for a Kubernetes Service: forwards a port of one loopback address to another address.

import { createSocket, type Socket } from "node:dgram";
import { connect, createServer } from "node:net";

/** Forwards TCP connections from `from` to `to`, until `resources` is disposed. */
export function forwardTcp(
  resources: DisposableStack,
  from: string,
  to: string,
  port: number,
): void {
  const open = new Set<{ destroy(): void }>();
  const server = createServer((client) => {
    const target = connect(port, to);
    for (const [one, other] of [[client, target], [target, client]] as const) {
      open.add(one);
      one.setNoDelay().on("error", () => other.destroy()).on("close", () => open.delete(one));
      one.pipe(other);
    }
  }).listen(port, from);
  resources.defer(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
}

/** Forwards datagrams from `from` to `to` and their replies, until `resources` is disposed. */
export function forwardUdp(
  resources: DisposableStack,
  from: string,
  to: string,
  port: number,
): void {
  const bound = (port: number) => {
    // A datagram to a stopped server is lost, as on a network.
    const socket = createSocket("udp4").on("error", () => {}).bind(port, from);
    resources.defer(() => socket.close());
    return socket;
  };
  const front = bound(port);
  const flows = new Map<string, Socket>();
  front.on("message", (datagram, client) => {
    const key = `${client.address}:${client.port}`;
    if (!flows.has(key)) {
      flows.set(
        key,
        bound(0).on("message", (reply) => front.send(reply, client.port, client.address)),
      );
    }
    flows.get(key)!.send(datagram, port, to);
  });
}
