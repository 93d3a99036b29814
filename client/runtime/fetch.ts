// `fetch` with custom root certificates, and file reading. Separate from `runtime.ts`, so that the
// admin client does not load QUIC. Browser bundles use `browser_fetch.ts`.

import { defaultRoots } from "@felix/transport/internal";
import { builtin } from "./builtin.ts";
import { decodeFile } from "./decode_file.ts";

/** A `fetch` with connections of its own. */
export interface TrustingFetch {
  readonly fetch: typeof fetch;
  close(): void;
}

/** Reads a text file. @throws {UnsupportedError} `runtime_unsupported` in browsers */
export function readLocalFile(path: string | URL): string {
  if ("Deno" in globalThis) return decodeFile(Deno.readFileSync(path));
  return decodeFile(builtin("node:fs", "pass a token instead of a file").readFileSync(path));
}

/**
 * Finds the relative `path` in the working directory or the nearest folder above it, up to the root
 * of a git repository; `path` itself if there is none. A file of another owner than the working
 * directory's does not count, since any user can put one into a folder such as `/tmp`.
 */
export function findUpwards(path: string): string {
  const advice = "pass the options to connect";
  const { dirname, join, resolve } = builtin("node:path", advice);
  const stat = (path: string): { readonly uid: number | null } | undefined => {
    try {
      if (!("Deno" in globalThis)) return builtin("node:fs", advice).statSync(path);
      // Ask first, or Deno would prompt for each folder.
      const { state } = Deno.permissions.querySync({ name: "read", path });
      return state === "granted" ? Deno.statSync(path) : undefined;
    } catch {
      return undefined;
    }
  };
  const here = stat(".");
  if (here === undefined || stat(path) !== undefined) return path;
  for (let folder = resolve(); folder !== dirname(folder) && !stat(join(folder, ".git"));) {
    folder = dirname(folder);
    if (stat(join(folder, path))?.uid === here.uid) return join(folder, path);
  }
  return path;
}

/**
 * A `fetch` that trusts these PEM certificates in addition to the default roots.
 * @throws {UnsupportedError} `runtime_unsupported` in browsers
 */
export function fetchTrusting(caCerts: readonly string[]): TrustingFetch {
  if (!("Deno" in globalThis)) return fetchOverHttps(caCerts);
  const client = Deno.createHttpClient({ caCerts: [...caCerts] });
  return {
    // Use `Object.assign`, not an object literal: the console type-checks this file with DOM types,
    // whose `RequestInit` lacks `client`.
    fetch: (input, init) => fetch(input, Object.assign({}, init, { client })),
    close: () => client.close(),
  };
}

/**
 * The most recent TLS context, cached because Node would otherwise parse all built-in roots for
 * every request.
 */
let latest: { pem: string; context: import("node:tls").SecureContext } | undefined;

/** A minimal `fetch` for the control plane's API: text bodies only, and no redirects. */
function fetchOverHttps(caCerts: readonly string[]): TrustingFetch {
  const advice = "leave out the CA certificates, or pass a fetch of your own";
  const https = builtin("node:https", advice);
  const tls = builtin("node:tls", advice);
  const ca = [...caCerts, ...defaultRoots(tls)];
  const pem = caCerts.join();
  if (latest?.pem !== pem) latest = { pem, context: tls.createSecureContext({ ca }) };
  // Pass both: Node uses `secureContext`, and Bun uses `ca`.
  const agent = new https.Agent({ ca, secureContext: latest.context });
  const send = (url: URL, { method = "GET", headers, body, signal }: RequestInit) =>
    new Promise<Response>((resolve, reject) => {
      const options = { method, agent, headers: Object.fromEntries(new Headers(headers)) };
      const request = https.request(url, { ...options, ...(signal && { signal }) }, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (piece) => text += piece).on("error", reject);
        response.on("end", () => {
          const pairs = Object.entries(response.headers).map(([name, value]) => [name, `${value}`]);
          const init = { status: response.statusCode!, headers: Object.fromEntries(pairs) };
          resolve(new Response(text === "" ? null : text, init));
        });
      });
      // Node frames the body of a DELETE only when it is given the length.
      if (typeof body === "string") {
        request.setHeader("content-length", new TextEncoder().encode(body).length);
      }
      request.on("error", reject).end(body ?? undefined);
    });
  return {
    fetch: (input, init = {}) => {
      const url = new URL(String(input));
      return url.protocol === "https:" ? send(url, init) : fetch(url, init);
    },
    close: () => agent.destroy(),
  };
}
