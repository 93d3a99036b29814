// The WebSocket engine for Deno, Node and Bun: the TCP engine plus an HTTP upgrade and WebSocket
// frames around its records. It does not use the runtime's `WebSocket`, which cannot be given a CA,
// a client certificate or a message limit.

import { dialHost } from "../dial.ts";
import { TcpListener } from "../tcp/tcp_listener.ts";
import { type Carrier, connectOver } from "../tcp/tcp_transport.ts";
import type { ConnectOptions, RenewableTransport } from "../transport.ts";
import { WebSocketFraming } from "./framing.ts";
import { ServerUnavailable, subprotocolsOf, urlOf } from "./target.ts";
import { HTTP_ALPN, readHead, requestUpgrade } from "./upgrade.ts";

/** QUIC's streams over WebSocket (QMux), for paths through HTTP proxies. */
export const webSocketTransport: RenewableTransport = {
  name: "websocket",
  canReset: true,
  canVerifyClients: true,
  canCheckCipherSuites: true,
  listen: (options) => TcpListener.listen({ webSocket: { origins: [] }, ...options }),
  async connect(options) {
    const carrier = carrierFor(options);
    return await dialHost(options, (resolved) => connectOver(carrier, resolved));
  },
};

function carrierFor(options: ConnectOptions): Carrier {
  const url = urlOf(options);
  return {
    name: "WebSocket",
    alpn: url.protocol === "ws:" ? null : [HTTP_ALPN],
    prepare(socket, begin, fail) {
      const { request, problemWith } = requestUpgrade(url, subprotocolsOf(options));
      socket.write(request);
      readHead(socket, (response, rest) => {
        const problem = problemWith(response);
        if (problem === null) return begin(new WebSocketFraming("client")).receive(rest);
        if (!/^\S+ 50[234]\b/.test(response?.startLine ?? "")) {
          return fail("handshake_failed", problem);
        }
        const reason = "the proxy cannot reach the server behind it";
        fail("dial_failed", reason, new ServerUnavailable(problem));
      });
    },
  };
}
