/**
 * Plain byte sockets over TCP or TLS, for protocols that have no streams or flow control of their
 * own. Unlike a `node:tls` socket in Deno, a paused one stops its sender.
 * @module
 */
export { listenToSockets } from "./tcp/socket_listener.ts";
export type {
  ByteSocket,
  SocketListener,
  SocketListenOptions,
  SocketReceiver,
} from "./tcp/socket_listener.ts";
export type { PeerRequirements } from "./tcp/tls_acceptor.ts";
