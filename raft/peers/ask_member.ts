// Sends a single HTTP request to a member, for operators and tools.

import http from "node:http";
import type { IncomingMessage } from "node:http";
import https from "node:https";
import { isIP } from "node:net";
import { peerHeaders } from "./access.ts";
import type { PeerIdentity } from "./access.ts";
import type { PeerTls } from "./peer_link.ts";
import type { PeerAnswer } from "./requests.ts";

/** Credentials for reaching a group from outside. */
export interface GroupAccess extends Pick<PeerIdentity, "clusterId" | "token"> {
  readonly tls: PeerTls | null;
}

/** Asks the member at `address`; `null` when it does not answer within `timeoutMs`. */
export async function askMember(
  { clusterId, token, tls }: GroupAccess,
  address: string,
  route: string,
  body: Uint8Array = new Uint8Array(0),
  timeoutMs = 5000,
): Promise<PeerAnswer | null> {
  const { hostname, port } = new URL(`http://${address}`);
  const host = hostname.replace(/^\[|\]$/g, "");
  const request = (tls === null ? http : https).request({
    host,
    port: port || 80,
    method: "POST",
    path: `/internal/raft/${route}`,
    headers: peerHeaders({ clusterId, token, memberId: 0, genesis: null }, 0),
    agent: false,
    ...(tls === null ? {} : { ...tls, ...(isIP(host) === 0 ? { servername: host } : {}) }),
  });
  const timer = setTimeout(() => request.destroy(), timeoutMs);
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  request.on("response", resolve);
  request.on("error", reject);
  request.on(
    "close",
    () => reject(new DOMException("the member closed the connection", "AbortError")),
  );
  request.end(body);
  try {
    const response = await promise;
    const pieces: Uint8Array[] = [];
    for await (const piece of response as AsyncIterable<Uint8Array>) pieces.push(piece);
    const bytes = new Uint8Array(await new Blob(pieces as BlobPart[]).arrayBuffer());
    return { status: response.statusCode ?? 0, body: bytes };
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}
