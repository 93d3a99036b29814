// Where the connection to a broker goes. Over WebSocket that may be a proxy instead of the address
// that the broker advertises (spec/client.md §1). An advertised address is never dialled without
// TLS unless it is on this machine.

import { type BrokerAddress, isLocal, parseWebSocketUrl } from "../address.ts";
import type { Settings } from "../settings.ts";

/** The address to dial for `broker`; `port` is the one of its listeners whose turn it is. */
export function endpointFor(
  { addresses, webSocketUrl }: Pick<Settings, "addresses" | "webSocketUrl">,
  broker: BrokerAddress,
  port: number,
): Omit<BrokerAddress, "text"> {
  if (broker.webSocket !== undefined) return broker;
  const { host } = broker;
  if (webSocketUrl !== undefined) return parseWebSocketUrl(webSocketUrl({ host, port }));
  const seed = addresses.find(({ webSocket }) => webSocket !== undefined)?.webSocket;
  if (seed === undefined) return { host, port };
  return { host, port, webSocket: { path: seed.path, plaintext: seed.plaintext && isLocal(host) } };
}
