// Read-only HTTP endpoints for metrics and health probes (spec/operations.md §12). Each server
// supplies handlers for `/live`, `/ready` and `/metrics`.

import { metricsAnswer } from "../metrics/metrics_page.ts";
import { Listener } from "./listener.ts";

/** A server's probe handlers, by path. */
export interface ProbeRoutes<Ready = Response> {
  readonly "/live": () => Response;
  readonly "/ready": () => Ready;
  /** A legacy alias of `/live` or `/ready`. */
  readonly "/healthz": () => Response;
  /** The metrics as text, as the sender of `request` may see them; without it, all of them. */
  readonly "/metrics": (request?: Request) => Promise<string>;
}

export async function answerProbe(
  request: Request,
  routes: ProbeRoutes<Response | Promise<Response>>,
): Promise<Response> {
  const { pathname } = new URL(request.url);
  const isRead = request.method === "GET" || request.method === "HEAD";
  if (!isRead || !Object.hasOwn(routes, pathname)) {
    return new Response("not found", { status: 404 });
  }
  try {
    const answer = await routes[pathname as keyof ProbeRoutes](request);
    return typeof answer === "string" ? metricsAnswer(answer) : answer;
  } catch {
    return new Response("internal error", { status: 500 });
  }
}

/** Starts listening. @throws the runtime's error when the address cannot be bound */
export function listenToProbes(
  address: { readonly hostname: string; readonly port: number },
  routes: ProbeRoutes<Response | Promise<Response>>,
): Promise<Listener> {
  return Listener.open(address, (request) => answerProbe(request, routes));
}
