// The HTTP exchange that opens a WebSocket (RFC 6455 §4, spec/wire.md §1.11), for both ends. A
// connection carries one request: its head is bounded, and no body is ever read.

import { Buffer } from "node:buffer";
import { createHash, randomBytes } from "node:crypto";
import type { Socket } from "node:net";

/** ALPN id of connections that begin with an upgrade. */
export const HTTP_ALPN = "http/1.1";
/** Maximum size of an HTTP head. It allows for cookies, which browsers always send. */
export const MAX_HEAD_BYTES = 16 * 1024;
const ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
const HEAD_END = "\r\n\r\n";

/** The start line and header fields of a request or response. */
export interface HttpHead {
  readonly startLine: string;
  /** Header values by lower-case name; repeated fields are joined with commas. */
  readonly fields: ReadonlyMap<string, string>;
}

/**
 * Reads an HTTP head, then calls `onHead` once with the parsed head (`null` if it is too large),
 * the bytes that follow it, and its raw bytes.
 */
export function readHead(
  socket: Socket,
  onHead: (head: HttpHead | null, rest: Uint8Array, raw: Uint8Array) => void,
): void {
  const buffer = Buffer.alloc(MAX_HEAD_BYTES);
  let filled = 0;
  const onData = (chunk: Buffer): void => {
    const before = filled;
    filled += chunk.copy(buffer, before);
    const end = buffer.subarray(0, filled).indexOf(HEAD_END, Math.max(0, before - HEAD_END.length));
    if (end < 0 && filled < MAX_HEAD_BYTES) return;
    socket.off("data", onData);
    if (end < 0) return onHead(null, chunk.subarray(filled - before), buffer);
    const rest = chunk.subarray(end + HEAD_END.length - before);
    onHead(
      parseHead(buffer.toString("latin1", 0, end)),
      rest,
      buffer.subarray(0, end + HEAD_END.length),
    );
  };
  socket.on("data", onData).resume();
}

function parseHead(text: string): HttpHead {
  const [startLine = "", ...lines] = text.split("\r\n");
  const fields = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(":");
    if (colon < 0) continue;
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    fields.set(name, fields.has(name) ? `${fields.get(name)}, ${value}` : value);
  }
  return { startLine, fields };
}

/** A server's decision about a request. */
export interface UpgradeAnswer {
  readonly response: string;
  /** Why the request is refused; absent if the connection is now a WebSocket. */
  readonly refusal?: string;
  /** The request's origin, if the request was refused because of it. */
  readonly refusedOrigin?: string;
}

/** Answers an upgrade request. The origin check is skipped without `Origin` (not a browser). */
export function answerUpgrade(
  head: HttpHead | null,
  protocols: readonly string[],
  origins: readonly string[],
): UpgradeAnswer {
  if (head === null) return refuse("431 Request Header Fields Too Large", "headers are too large");
  const { startLine, fields } = head;
  const target = /^GET (\/\S*) HTTP\/1\.1$/.exec(startLine)?.[1];
  if (target === undefined || !isUpgrade(head) || fields.get("sec-websocket-version") !== "13") {
    return refuse(
      "426 Upgrade Required",
      "this Felix port speaks WebSocket; a proxy must use HTTP/1.1 and pass the Upgrade header",
      ["Upgrade: websocket", "Sec-WebSocket-Version: 13"],
    );
  }
  const origin = fields.get("origin");
  if (origin !== undefined && !origins.some((listed) => matchesOrigin(listed, origin))) {
    const refusal = refuse("403 Forbidden", "the origin is not listed in FELIX_WEB_ORIGINS");
    return { ...refusal, refusedOrigin: origin };
  }
  const key = fields.get("sec-websocket-key") ?? "";
  const protocol = protocols.find((id) => listOf(head, "sec-websocket-protocol").includes(id));
  const badRequest = (reason: string) => refuse("400 Bad Request", reason);
  if (target.includes("?")) return badRequest("the URL must have no query: tokens go in frames");
  if (!/^[A-Za-z0-9+/]{22}==$/.test(key)) return badRequest("Sec-WebSocket-Key is invalid");
  if (protocol === undefined) return badRequest(`offer the subprotocol ${protocols.join(" or ")}`);
  return {
    response: formatHead("HTTP/1.1 101 Switching Protocols", [
      "Upgrade: websocket",
      "Connection: Upgrade",
      `Sec-WebSocket-Accept: ${acceptValue(key)}`,
      `Sec-WebSocket-Protocol: ${protocol}`,
    ]),
  };
}

/** A client's request, and the check of the response to it. */
export interface UpgradeRequest {
  readonly request: string;
  /** Why the response is invalid; `null` if the connection is now a WebSocket. */
  problemWith(response: HttpHead | null): string | null;
}

/** Makes a request with a fresh key. */
export function requestUpgrade(url: URL, protocols: readonly string[]): UpgradeRequest {
  const key = randomBytes(16).toString("base64");
  return {
    request: formatHead(`GET ${url.pathname} HTTP/1.1`, [
      `Host: ${url.host}`,
      "Upgrade: websocket",
      "Connection: Upgrade",
      "Sec-WebSocket-Version: 13",
      `Sec-WebSocket-Key: ${key}`,
      `Sec-WebSocket-Protocol: ${protocols.join(", ")}`,
    ]),
    problemWith(response) {
      if (response === null) return "the response headers are too large";
      const { startLine, fields } = response;
      if (!/^HTTP\/1\.1 101\b/.test(startLine)) {
        return `the server answered ${JSON.stringify(startLine.slice(0, 80))}; check the path, ` +
          "and that any proxy passes the Upgrade header";
      }
      const isValid = isUpgrade(response) && !fields.has("sec-websocket-extensions") &&
        fields.get("sec-websocket-accept") === acceptValue(key) &&
        protocols.includes(fields.get("sec-websocket-protocol") ?? "");
      return isValid ? null : "not a Felix port: the WebSocket handshake is invalid";
    },
  };
}

/** Whether `origin` matches `listed`, which is an origin or ends with `:*` for any port. */
export function matchesOrigin(listed: string, origin: string): boolean {
  return listed === origin || listed === `${origin.replace(/:\d+$/, "")}:*`;
}

/** Whether a head asks for, or agrees to, a WebSocket. */
export function isUpgrade(head: HttpHead): boolean {
  const has = (name: string, token: string) =>
    listOf(head, name).some((item) => item.toLowerCase() === token);
  return has("upgrade", "websocket") && has("connection", "upgrade");
}

function listOf({ fields }: HttpHead, name: string): string[] {
  return (fields.get(name) ?? "").split(",").map((item) => item.trim());
}

function acceptValue(key: string): string {
  return createHash("sha1").update(key + ACCEPT_SUFFIX).digest("base64");
}

function refuse(status: string, refusal: string, fields: readonly string[] = []): UpgradeAnswer {
  const head = formatHead(`HTTP/1.1 ${status}`, [
    ...fields,
    "Connection: close",
    "Content-Type: text/plain",
    `Content-Length: ${refusal.length + 1}`,
  ]);
  return { response: `${head}${refusal}\n`, refusal };
}

function formatHead(startLine: string, fields: readonly string[]): string {
  return [startLine, ...fields].join("\r\n") + HEAD_END;
}
