// Transport-only members on loopback: a listener that records what it receives, and links to it.

import type { Message } from "../../core/messages.ts";
import { peerHeaders } from "../access.ts";
import type { PeerIdentity } from "../access.ts";
import { PeerLink } from "../peer_link.ts";
import type { PeerTls } from "../peer_link.ts";
import { PeerListener } from "../peer_listener.ts";
import type { PeerListenerOptions } from "../peer_listener.ts";
import type { PeerAnswer } from "../requests.ts";

/** The identity of member `memberId` in the test group. */
export function identityOf(memberId: number): PeerIdentity {
  return { clusterId: "blue", memberId, token: "t".repeat(32), genesis: "ab" };
}

/** A fake member 2 that records received messages and rejections. */
export class Receiver {
  /** Reads that completed no frame. */
  parts = 0;
  readonly messages: Message[] = [];
  /** The address that came with each message. */
  readonly addresses: (string | null)[] = [];
  readonly refusals: string[] = [];
  /** The request handler; echoes the body unless replaced. */
  answer: (route: string, body: Uint8Array, from: number) => Promise<PeerAnswer> = (_route, body) =>
    Promise.resolve({ status: 200, body });
  /** Called with every message; may throw. */
  hear: (message: Message) => void = () => {};

  listen(
    port = 0,
    tls: PeerTls | null = null,
    more: Pick<PeerListenerOptions, "proofMs"> = {},
  ): Promise<PeerListener> {
    const handler = {
      message: (message: Message, address: string | null) => {
        this.messages.push(message);
        this.addresses.push(address);
        this.hear(message);
      },
      arriving: () => void this.parts++,
      request: (route: string, body: Uint8Array, from: number) => this.answer(route, body, from),
    };
    const refused = (reason: string) => void this.refusals.push(reason);
    const options = { identity: identityOf(2), tls, handler, refused, ...more };
    return PeerListener.open(options, "127.0.0.1", port);
  }
}

/** A link from member 1 to member 2, by port or address, that counts delivery failures. */
export class CountingLink extends PeerLink {
  /** Number of reported delivery failures. */
  lost = 0;
  /** Called on each delivery failure. */
  whenLost: () => void = () => {};

  constructor(to: number | string, headers: Record<string, string> = {}, tls?: PeerTls) {
    super({
      address: typeof to === "string" ? to : `127.0.0.1:${to}`,
      headers: () => ({ ...peerHeaders(identityOf(1), 2), ...headers }),
      tls: tls ?? null,
      lost: () => {
        this.lost++;
        this.whenLost();
      },
    });
  }
}

/** A message from member 1 to 2, identified by its term. */
export function messageOf(term: number, from = 1): Message {
  return { kind: "timeout_now", from, to: 2, term };
}
