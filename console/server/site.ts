// The console's routes, under `/console/`. Rule: they need no token and return no tenant data; the
// page fetches all of that from the public API.

import type { ConsoleConfig } from "./contract.ts";
import { FILE_TYPES, type FileName, type FileSource, ownFiles } from "./files.ts";
import type { SignInLinks } from "./links.ts";
import { contentSecurityPolicy } from "./policy.ts";

/** Options of `consoleSite`. */
export interface SiteOptions {
  /** Client addresses of the brokers, as `host:port`. */
  readonly brokers: () => readonly string[];
  /** Called when a file cannot be served. */
  readonly failed: (error: unknown) => void;
  /** One-time sign-in links; if absent, the server offers none. */
  readonly links?: SignInLinks;
  /** Source of the static files; defaults to the files of this build. */
  readonly files?: FileSource;
  /** Whether the server relays WebSockets to brokers. */
  readonly relay?: boolean;
}

/** Answers a request; `null` if its path is not the console's. */
export type ConsoleSite = (request: Request) => Promise<Response> | null;

/** An error response in the control plane's format. */
export function refusal(status: number, code: string, message: string): Response {
  return Response.json({ code, message, request_id: null }, { status });
}

/** Whether a request comes from the console's own page or has no `Origin` header. */
export function isSameOrigin({ headers, url }: Request): boolean {
  const origin = headers.get("origin");
  return origin === null || origin === new URL(url).origin;
}

/** The console's request handler. Nothing is read or built before the first request. */
export function consoleSite(options: SiteOptions): ConsoleSite {
  const { brokers, failed, links, files = ownFiles(), relay = false } = options;
  const route = async (request: Request, name: string, config: ConsoleConfig) => {
    if (request.method === "GET" || request.method === "HEAD") {
      if (name === "config.json") return Response.json(config);
      if (Object.hasOwn(FILE_TYPES, name)) {
        const headers = { "content-type": FILE_TYPES[name as FileName] };
        return new Response(await files(name as FileName), { headers });
      }
    }
    return await (links && answerLink(links, request, name)) ??
      refusal(404, "not_found", "there is no such route");
  };
  const answer = async (request: Request, name: string): Promise<Response> => {
    const config = { brokers: brokers(), relay };
    const response = await route(request, name, config).catch((error: Error) => {
      failed(error);
      return refusal(503, "console_unavailable", error.message);
    });
    response.headers.set("content-security-policy", contentSecurityPolicy(config));
    response.headers.set("cache-control", "no-store");
    response.headers.set("cross-origin-opener-policy", "same-origin");
    response.headers.set("cross-origin-resource-policy", "same-origin");
    response.headers.set("referrer-policy", "no-referrer");
    response.headers.set("x-content-type-options", "nosniff");
    return response;
  };
  return (request) => {
    const { pathname } = new URL(request.url);
    if (pathname.startsWith("/console/")) return answer(request, pathname.slice(9) || "index.html");
    if (request.method !== "GET" || (pathname !== "/" && pathname !== "/console")) return null;
    // The redirect is relative, so that it works behind a proxy that adds a path prefix.
    return Promise.resolve(new Response(null, { status: 302, headers: { location: "console/" } }));
  };
}

async function answerLink(
  links: SignInLinks,
  request: Request,
  name: string,
): Promise<Response | null> {
  if (!isSameOrigin(request)) return refusal(403, "forbidden", "open the console's own address");
  const secret = request.headers.get("authorization")?.replace(/^Bearer /, "") ?? "";
  const advice = "open the newest link that `felix dev` or `felix console` printed";
  switch (`${request.method} ${name}`) {
    case "POST session": {
      const session = links.redeem(secret);
      if (session !== null) return Response.json(session);
      return refusal(401, "unauthorized", `This link was already used: ${advice}.`);
    }
    case "DELETE session":
      links.end(secret);
      return Response.json({});
    case "POST token": {
      const isBroker = new URL(request.url).searchParams.get("audience") === "felix-broker";
      const token = await links.token(secret, isBroker ? "felix-broker" : "felix-controlplane");
      if (token !== null) return Response.json({ token });
      return refusal(401, "unauthorized", `This session has ended: ${advice}.`);
    }
    default:
      return null;
  }
}
