// Network access to identity providers. `fetch` resolves names itself, which would allow DNS
// rebinding. This module connects to the checked address and still verifies the certificate against
// the host name.

import { lookup } from "node:dns/promises";
import { request as requestHttp } from "node:http";
import type { IncomingMessage } from "node:http";
import { request as requestHttps } from "node:https";
import { isIP } from "node:net";
import type { LookupFunction } from "node:net";
import { Readable } from "node:stream";
import { hostOf } from "./address_policy.ts";
import type { ProviderNetwork } from "./provider_documents.ts";

/** The system's network and clock. Private CAs come from `NODE_EXTRA_CA_CERTS`. */
export const providerNetwork: ProviderNetwork = {
  async resolve(host) {
    return (await lookup(host, { all: true })).map(({ address }) => address);
  },
  nowMs: () => Date.now(),
  timeout: (ms) => AbortSignal.timeout(ms),
  async fetch(url, addresses, signal) {
    const message = await get(url, addresses, signal);
    const status = message.statusCode ?? 500;
    if (status !== 200) {
      message.destroy();
      return new Response(null, { status });
    }
    const body = Readable.toWeb(message) as ReadableStream<Uint8Array<ArrayBuffer>>;
    return new Response(body);
  },
};

function get(
  url: URL,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const request = url.protocol === "https:" ? requestHttps : requestHttp;
  const options = {
    host: hostOf(url),
    port: url.port || (url.protocol === "https:" ? 443 : 80),
    path: url.pathname + url.search,
    headers: { accept: "application/json", host: url.host },
    agent: false,
    signal,
    ...(addresses.length > 0 && { lookup: answering(addresses) }),
  } as const;
  return new Promise((resolve, reject) => {
    request(options, resolve).on("error", reject).end();
  });
}

/** Resolves every name to `addresses`. */
function answering(addresses: readonly string[]): LookupFunction {
  const found = addresses.map((address) => ({ address, family: isIP(address) }));
  return (_host, options, callback) => {
    if (options.all) callback(null, found);
    else callback(null, found[0]!.address, found[0]!.family);
  };
}
