// Members on loopback that only speak: a listener that notes what it hears, and links to it.

import type { Message } from "../../core/messages.ts";
import { peerHeaders } from "../access.ts";
import type { PeerIdentity } from "../access.ts";
import { PeerLink } from "../peer_link.ts";
import type { PeerTls } from "../peer_link.ts";
import { PeerListener } from "../peer_listener.ts";
import type { PeerListenerOptions } from "../peer_listener.ts";
import type { PeerAnswer } from "../requests.ts";

/** Who member `memberId` of the test's group is. */
export function identityOf(memberId: number): PeerIdentity {
  return { clusterId: "blue", memberId, token: "t".repeat(32), genesis: "ab" };
}

/** Member 2: what it heard, whom it refused, and how it answers. */
export class Hearer {
  readonly messages: Message[] = [];
  readonly refusals: string[] = [];
  /** May be replaced; echoes the body. */
  answer: (route: string, body: Uint8Array, from: number) => Promise<PeerAnswer> = (_route, body) =>
    Promise.resolve({ status: 200, body });
  /** Called with every message; may throw. */
  hear: (message: Message) => void = () => {};

  /** Opens its listener. */
  listen(
    port = 0,
    tls: PeerTls | null = null,
    more: Pick<PeerListenerOptions, "proofMs"> = {},
  ): Promise<PeerListener> {
    const handler = {
      message: (message: Message) => {
        this.messages.push(message);
        this.hear(message);
      },
      request: (route: string, body: Uint8Array, from: number) => this.answer(route, body, from),
    };
    const refused = (reason: string) => void this.refusals.push(reason);
    const options = { identity: identityOf(2), tls, handler, refused, ...more };
    return PeerListener.open(options, "127.0.0.1", port);
  }
}

/** A link of member 1 to member 2, by its port or address, that counts what it lost. */
export class CountingLink extends PeerLink {
  /** How often it said that something was lost. */
  lost = 0;
  /** Called each time. */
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

/** A message from member 1 to 2 that is told apart by its term. */
export function messageOf(term: number, from = 1): Message {
  return { kind: "timeout_now", from, to: 2, term };
}
