// Resolves the endpoint to dial for a broker, which may be a proxy or a port-forward instead of the
// advertised address (spec/client.md §1). An advertised address is never dialled without TLS unless
// it is on this machine.

import {
  type BrokerAddress,
  isLocal,
  parseAddress,
  parseWebSocketUrl,
} from "../internal/address.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { Settings } from "../config/settings.ts";

type Mapping =
  & Pick<Settings, "addresses" | "webSocketUrl">
  & Partial<Pick<Settings, "mapAddress">>;

/** The address to dial for `broker`; `listenerPort` is the port chosen for this connection. */
export function endpointFor(
  { addresses, webSocketUrl, mapAddress }: Mapping,
  broker: BrokerAddress,
  listenerPort: number,
): Omit<BrokerAddress, "text"> {
  if (broker.webSocket !== undefined) return broker;
  const isGiven = addresses.some(({ text }) => text === broker.text);
  const advertised = { host: broker.host, port: listenerPort };
  const mapped = isGiven ? undefined : mapAddress?.(advertised);
  const { host, port } = mapped === undefined ? advertised : parseHostAndPort(mapped);
  if (webSocketUrl !== undefined) return parseWebSocketUrl(webSocketUrl({ host, port }));
  const seed = addresses.find(({ webSocket }) => webSocket !== undefined)?.webSocket;
  if (seed === undefined) return { host, port };
  return { host, port, webSocket: { path: seed.path, plaintext: seed.plaintext && isLocal(host) } };
}

/** The seed that is dialled at the same WebSocket URL as an advertised address, if there is one. */
export function seedWithSameUrl(
  mapping: Mapping,
  advertised: BrokerAddress,
): BrokerAddress | undefined {
  const { addresses, webSocketUrl } = mapping;
  if (webSocketUrl === undefined && !addresses.some(({ webSocket }) => webSocket)) return undefined;
  if (addresses.some(({ text }) => text === advertised.text)) return undefined;
  const urlOf = (address: BrokerAddress): string => {
    const { host, port, webSocket } = endpointFor(mapping, address, address.port);
    return JSON.stringify([host, port, webSocket?.path, webSocket?.plaintext]);
  };
  try {
    const url = urlOf(advertised);
    return addresses.find((seed) => urlOf(seed) === url);
  } catch {
    // Ignore a failing mapping here; the dial reports the error.
    return undefined;
  }
}

function parseHostAndPort(text: string): BrokerAddress {
  const address = parseAddress(text);
  if (address.webSocket === undefined) return address;
  const message = "mapAddress must return host:port; for URLs use webSocketUrl";
  throw new InvalidArgumentError({ message, operation: "connect" });
}
