// A client's connection to the control plane, used to create streams, caches and tokens.

import { Rest } from "../admin/http/rest.ts";
import type { ControlPlaneAccess } from "../config/options.ts";
import { currentRoots, fetchFollowing } from "../token/current_roots.ts";
import { staticToken } from "../token/token_provider.ts";
import type { ClientCore } from "./client_core.ts";

/** Time limit of one request. */
const REQUEST_MS = 10_000;

/**
 * Creates a control plane client, which holds its connections until it is closed. `pause` sleeps
 * between two rounds of retries.
 */
export function controlPlaneLink(
  { settings, hooks }: ClientCore,
  { url, token, caCerts, fetch: given }: ControlPlaneAccess,
  pause: (ms: number) => Promise<void>,
): { readonly rest: Rest; close(): void } {
  const trusting = caCerts === undefined ? null : fetchFollowing(currentRoots(caCerts, token));
  const rest = new Rest({
    urls: typeof url === "string" ? [url] : url,
    token: typeof token === "string" ? staticToken(token) : token,
    tenant: settings.tenant,
    timeoutMs: REQUEST_MS,
    retries: 2,
    fetch: given ?? trusting?.fetch ?? ((input, init) => fetch(input, init)),
    pause,
    warn: (reason) => hooks.log("warn", "created with a warning", { reason }),
  });
  return { rest, close: () => trusting?.close() };
}
