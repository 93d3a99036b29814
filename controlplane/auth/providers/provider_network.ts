// Network access to identity providers. `fetch` resolves names itself, which would allow DNS
// rebinding. This module connects to the checked address and still verifies the certificate against
// the host name. Through a proxy, which resolves the name itself, only that proxy can prevent it.

import { lookup as lookUpName } from "node:dns";
import { lookup } from "node:dns/promises";
import { Agent as HttpAgent, request as requestHttp } from "node:http";
import type { AgentOptions, IncomingMessage } from "node:http";
import { Agent as HttpsAgent, request as requestHttps } from "node:https";
import { isIP } from "node:net";
import type { LookupFunction } from "node:net";
import process from "node:process";
import { Readable } from "node:stream";
import { hostOf } from "./address_policy.ts";
import type { ProviderNetwork } from "./provider_documents.ts";

/** Kubernetes serves its keys only as the second type. */
const ACCEPT = "application/json, application/jwk-set+json";

/** The system's network and clock, with the proxy that the variables in `proxyEnv` name. */
export function networkWith(proxyEnv: NodeJS.ProcessEnv): ProviderNetwork {
  return {
    async resolve(host) {
      return (await lookup(host, { all: true })).map(({ address }) => address);
    },
    nowMs: () => Date.now(),
    timeout: (ms) => AbortSignal.timeout(ms),
    async fetch(url, addresses, signal) {
      const message = await get(url, addresses, signal, proxyEnv);
      const status = message.statusCode ?? 500;
      if (status !== 200) {
        message.destroy();
        return new Response(null, { status });
      }
      const body = Readable.toWeb(message) as ReadableStream<Uint8Array<ArrayBuffer>>;
      return new Response(body);
    },
  };
}

/** The network of a server. Private CAs come from `NODE_EXTRA_CA_CERTS`. */
export const providerNetwork: ProviderNetwork = networkWith(process.env);

function get(
  url: URL,
  addresses: readonly string[],
  signal: AbortSignal,
  proxyEnv: NodeJS.ProcessEnv,
): Promise<IncomingMessage> {
  const request = url.protocol === "https:" ? requestHttps : requestHttp;
  const Agent = url.protocol === "https:" ? HttpsAgent : HttpAgent;
  const options = {
    host: hostOf(url),
    port: url.port || (url.protocol === "https:" ? 443 : 80),
    path: url.pathname + url.search,
    headers: { accept: ACCEPT, host: url.host },
    agent: new Agent({ proxyEnv: withSchemes(proxyEnv) } as AgentOptions),
    signal,
    ...(addresses.length > 0 && { lookup: answering(hostOf(url), addresses) }),
  } as const;
  return new Promise((resolve, reject) => {
    request(options, resolve).on("error", reject).end();
  });
}

/** The proxy variables of `env`. Like curl and `fetch`, it takes `HOST:PORT` for an HTTP proxy. */
function withSchemes(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const proxies = ["HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy"].map((name) => {
    const value = env[name]?.trim();
    const url = !value || value.includes("://") ? value : `http://${value}`;
    // The agent would fail every request for a proxy of another kind, even to an exempt host.
    return [name, /^https?:/i.test(url ?? "") ? url : undefined];
  });
  return { ...Object.fromEntries(proxies), NO_PROXY: env["NO_PROXY"], no_proxy: env["no_proxy"] };
}

/** Resolves `name` to `addresses`, and the name of a proxy as usual. */
function answering(name: string, addresses: readonly string[]): LookupFunction {
  const found = addresses.map((address) => ({ address, family: isIP(address) }));
  return (host, options, callback) => {
    if (host !== name) lookUpName(host, options, callback);
    else if (options.all) callback(null, found);
    else callback(null, found[0]!.address, found[0]!.family);
  };
}
