// A console served on loopback for a remote control plane. It adds one-time links, and the browser
// need not trust the cluster's CA. Rule: it adds no token to forwarded requests; the page sends its
// own.

import type { Audience } from "./contract.ts";
import { ConsoleUnavailable } from "./files.ts";
import { SignInLinks } from "./links.ts";
import { relayWebSocket } from "./relay.ts";
import { consoleSite, isSameOrigin, refusal } from "./site.ts";

const REQUEST_HEADERS = ["authorization", "content-type"];
const RESPONSE_HEADERS = ["content-type", "x-felix-warnings"];
const READY_TIMEOUT_MS = 3000;
/** While a request is unanswered, its member is probed at this interval. */
const PROBE_MS = 1000;
const BROKER_PATH = "/console/brokers/";

/** The cluster that a local console shows. */
export interface LocalConsoleOptions {
  /** URLs of the control plane's members. */
  readonly controlPlanes: readonly string[];
  /** CA certificates to trust, in PEM. */
  readonly caCerts?: readonly string[];
  /** The namespace that the page opens. */
  readonly namespace: string;
  /** Returns a valid token for an audience. */
  readonly token: (audience: Audience) => Promise<string>;
  /** The port to listen on; defaults to a free port. */
  readonly port?: number;
  /** Called with the next sign-in link after a link has been redeemed. */
  readonly onLink: (link: string) => void;
}

/** A console that is being served. */
export interface LocalConsole extends AsyncDisposable {
  /** The console's URL. */
  readonly address: string;
  /** The one-time link that is valid now. */
  link(): string;
  /** Resolves when the server has stopped. */
  readonly finished: Promise<void>;
}

/** Starts listening on 127.0.0.1. @throws {ConsoleUnavailable} the port cannot be used */
export function serveLocalConsole(options: LocalConsoleOptions): LocalConsole {
  const { controlPlanes, caCerts = [], port = 0, onLink } = options;
  const client = Deno.createHttpClient({ caCerts: [...caCerts] });
  const send = sender(controlPlanes, client);
  const read = async (name: string): Promise<string> => {
    const response = await send(`/console/${name}`, {});
    const text = await response.text();
    if (response.ok) return text;
    throw new ConsoleUnavailable(
      `the control plane serves no console (${response.status}): ${text}`,
    );
  };
  const isBroker = async (address: string): Promise<boolean> => {
    const hostOf = (text: string) => text.replace(/:\d+$/, "");
    // Compare hosts only, because each worker of a broker has its own port.
    return /:\d+$/.test(address) && (await refresh()).map(hostOf).includes(hostOf(address));
  };
  let brokers: readonly string[] = [];
  const refresh = async () => brokers = JSON.parse(await read("config.json")).brokers;
  const links = new SignInLinks({ ...options, onUsed: () => onLink(links.link(address)) });
  const site = consoleSite({
    brokers: () => brokers,
    failed() {},
    files: read,
    links,
    relay: true,
  });

  const answer = async (request: Request): Promise<Response> => {
    const { hostname, pathname, search } = new URL(request.url);
    // Any other host name indicates DNS rebinding.
    if (!["127.0.0.1", "localhost"].includes(hostname) || !isSameOrigin(request)) {
      return refusal(403, "forbidden", `open ${address}`);
    }
    if (pathname.startsWith("/v1/")) return await forward(send, request, pathname + search);
    if (pathname.startsWith(BROKER_PATH)) {
      const broker = decodeURIComponent(pathname.slice(BROKER_PATH.length));
      if (request.headers.has("upgrade") && await isBroker(broker)) {
        return await relayWebSocket(request, `wss://${broker}/`, client);
      }
    }
    if (pathname === "/console/config.json") await refresh();
    return await site(request) ?? refusal(404, "not_found", "there is no such route");
  };
  const stop = new AbortController();
  let server: Deno.HttpServer<Deno.NetAddr>;
  try {
    server = Deno.serve(
      { hostname: "127.0.0.1", port, signal: stop.signal, onListen() {} },
      (request) => answer(request).catch(({ message }) => refusal(502, "unavailable", message)),
    );
  } catch (cause) {
    client.close();
    throw new ConsoleUnavailable(`port ${port} cannot be used: choose another`, { cause });
  }
  const address = `http://127.0.0.1:${server.addr.port}/console/`;
  return {
    address,
    link: () => links.link(address),
    finished: server.finished,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await server.finished;
      client.close();
    },
  };
}

type Send = (path: string, init: RequestInit) => Promise<Response>;

/**
 * Returns a function that sends requests to one control plane member, and switches to the next
 * member after a failure. Only reads are retried.
 */
function sender(urls: readonly string[], client: Deno.HttpClient): Send {
  let at = 0;
  return async (path, init) => {
    const isRead = (init.method ?? "GET") === "GET";
    for (let attempt = 1;; attempt++) {
      const used = at;
      const url = urls[used]!.replace(/\/+$/, "");
      try {
        const response = await fetchUnlessSilent(url, path, {
          ...init,
          client,
          redirect: "manual",
        });
        if (response.status === 503) at = (used + 1) % urls.length;
        return response;
      } catch (cause) {
        at = (used + 1) % urls.length;
        if (isRead && attempt < urls.length) continue;
        throw new ConsoleUnavailable(`${url} cannot be reached: check that it runs`, { cause });
      }
    }
  };
}

/** Fetches from a member for as long as it answers probes, since a slow answer is no failure. */
async function fetchUnlessSilent(
  url: string,
  path: string,
  init: RequestInit & { client: Deno.HttpClient },
): Promise<Response> {
  const silent = new AbortController();
  const answered = new AbortController();
  const probe = async (): Promise<void> => {
    const signal = AbortSignal.any([answered.signal, AbortSignal.timeout(READY_TIMEOUT_MS)]);
    const request = { client: init.client, signal };
    try {
      const response = await fetch(`${url}/v1/system/ready`, request);
      await response.body?.cancel();
    } catch (error) {
      if (!answered.signal.aborted) silent.abort(error);
    }
  };
  const timer = setInterval(probe, PROBE_MS);
  try {
    return await fetch(url + path, { ...init, signal: silent.signal });
  } finally {
    clearInterval(timer);
    answered.abort();
  }
}

async function forward(send: Send, request: Request, path: string): Promise<Response> {
  const only = (headers: Headers, names: readonly string[]) =>
    [...headers].filter(([name]) => names.includes(name));
  const { body, status, headers } = await send(path, {
    method: request.method,
    headers: only(request.headers, REQUEST_HEADERS),
    body: request.body && await request.arrayBuffer(),
  });
  return new Response(body, { status, headers: only(headers, RESPONSE_HEADERS) });
}
