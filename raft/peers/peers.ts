// A member's links to its peers. A link is created on first use and replaced when the peer's
// address changes.

import type { MemberId } from "../core/entry.ts";
import type { Message } from "../core/messages.ts";
import { isHeaderAddress, PeerHeader, peerHeaders } from "./access.ts";
import type { PeerIdentity } from "./access.ts";
import { PeerLink } from "./peer_link.ts";
import type { PeerTls } from "./peer_link.ts";
import type { PeerAnswer } from "./requests.ts";

export interface PeersOptions {
  readonly identity: PeerIdentity;
  readonly tls: PeerTls | null;
  /** `host:port` of a member; `null` if unknown. */
  readonly addressOf: (id: MemberId) => string | null;
  /** Called when a message to `id` was not delivered. */
  readonly lost: (id: MemberId) => void;
}

/** Routes messages and requests to the peers' links. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #links = new Map<MemberId, { readonly address: string; readonly link: PeerLink }>();
  #closed = false;

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /** Sends messages, batched by recipient. */
  send(messages: readonly Message[]): void {
    const byReceiver = Map.groupBy(messages, ({ to }) => to);
    for (const [to, some] of byReceiver) this.#linkTo(to)?.send(some);
  }

  /** Sends a request; resolves to `null` if no response arrives within `timeoutMs`. */
  request(
    to: MemberId,
    route: string,
    body: Uint8Array,
    timeoutMs: number,
  ): Promise<PeerAnswer | null> {
    return this.#linkTo(to)?.request(route, body, timeoutMs) ?? Promise.resolve(null);
  }

  /** Whether this member has an address to which it can send messages for `id`. */
  canAddress(id: MemberId): boolean {
    return this.#links.has(id) || this.#options.addressOf(id) !== null;
  }

  /** Ends every link; from then on nothing is sent. */
  close(): void {
    this.#closed = true;
    for (const { link } of this.#links.values()) link.close();
    this.#links.clear();
  }

  #linkTo(id: MemberId): PeerLink | null {
    if (this.#closed) return null;
    const { tls, addressOf, lost } = this.#options;
    const address = addressOf(id);
    const known = this.#links.get(id);
    if (known !== undefined && (address === null || known.address === address)) return known.link;
    known?.link.close();
    if (address === null) return null;
    const headers = () => this.#headersFor(id);
    const link = new PeerLink({ address, headers, tls, lost: () => lost(id) });
    this.#links.set(id, { address, link });
    return link;
  }

  /** The headers name this member's address, for a peer whose log does not have it yet. */
  #headersFor(id: MemberId): Record<string, string> {
    const { identity, addressOf } = this.#options;
    const headers = peerHeaders(identity, id);
    const own = addressOf(identity.memberId);
    if (isHeaderAddress(own)) headers[PeerHeader.address] = own;
    return headers;
  }
}
