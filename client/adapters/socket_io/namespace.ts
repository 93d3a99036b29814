// The Socket.IO adapter of one namespace. Its class extends the one that the application passes,
// so that the client needs no dependency. This part knows the other servers, and asks them.

import { guarded } from "../../call/call_guard.ts";
import { withDelivery } from "./delivery.ts";
import { type Hub, WHOLE_SERVER } from "./hub.ts";
import { type Message, OPERATION } from "./log.ts";
import type { Ack, ClusterAdapter, Target } from "./types.ts";

/** Socket.IO's default for requests between servers. */
const REQUEST_TIMEOUT_MS = 5000;

/** The class of the adapters that share `hub`; `Base` is `ClusterAdapterWithHeartbeat`. */
export function adapterClass(
  Base: new (namespace: object, options: object) => ClusterAdapter,
  hub: Hub,
): new (namespace: object) => object {
  const { log } = hub;
  return class FelixAdapter extends withDelivery(Base, hub) {
    /** The adapter of this server's main namespace, which knows the other servers. */
    readonly #root: FelixAdapter;
    /** Pending while other servers may still be unknown. */
    #meeting: Promise<void> | null = null;
    /** Whether the next `serverCount` belongs to a call with the flag `local`. */
    #isLocalCall = false;

    constructor(namespace: object) {
      super(namespace, {});
      this.#root = hub.open(this);
      if (this.nsp.name === "/") this.uid = WHOLE_SERVER + this.uid;
      this.uid = this.#root.uid;
      if (this.#root !== this) return;
      hub.addServer(this);
      this.#meeting = log.meet().then(() => void (this.#meeting = null));
    }

    doPublish(message: Message): Promise<string> {
      hub.publishFor(this, message);
      return Promise.resolve("");
    }

    doPublishResponse(_requester: string, response: Message): Promise<string> {
      hub.respond(response);
      return Promise.resolve("");
    }

    override broadcastWithAck(packet: object, target: Target, ...callbacks: unknown[]): void {
      super.broadcastWithAck(packet, target, ...callbacks);
      this.#isLocalCall = target.flags?.local === true;
    }

    /** Socket.IO asks right after a broadcast with acks, and awaits that many servers. */
    override async serverCount(): Promise<number> {
      const isLocal = this.#isLocalCall;
      this.#isLocalCall = false;
      if (isLocal) return 1;
      if (this.#root.#meeting) await this.#root.#meeting;
      this.#copyServers();
      return 1 + this.nodesMap.size;
    }

    override async fetchSockets(target: Target): Promise<unknown[]> {
      if (target.flags?.local) this.#isLocalCall = true;
      else if (this.#root.#meeting) await this.#meet(target.flags?.timeout);
      return await super.fetchSockets(target);
    }

    override async serverSideEmit(packet: unknown[]): Promise<void> {
      const ack = packet.at(-1) as Ack;
      if (typeof ack !== "function") return await super.serverSideEmit(packet);
      try {
        if (this.#root.#meeting) await this.#meet();
      } catch (error) {
        return ack(error, []);
      }
      this.#copyServers();
      const filter: Ack = (error, all) => ack(error, all?.filter((each) => each !== this.uid));
      await super.serverSideEmit([...packet.slice(0, -1), filter]);
    }

    /** Socket.IO drops a silent server, although it may be the log that is silent. */
    override removeNode(uid: string): void {
      const silentMs = Date.now() - (this.nodesMap.get(uid) ?? 0);
      const hasClosed = silentMs < REQUEST_TIMEOUT_MS;
      const isKnown = this.#root !== this && this.#root.nodesMap.has(uid);
      if (hasClosed || (!isKnown && log.provesDown(silentMs))) super.removeNode(uid);
    }

    override async close(): Promise<void> {
      if (!hub.remove(this)) return;
      super.close();
      await hub.drain(this, this.#root === this);
    }

    #meet(timeoutMs?: number): Promise<void> {
      const meeting = this.#root.#meeting!;
      return guarded(OPERATION, {}, timeoutMs || REQUEST_TIMEOUT_MS, (it) => it.wait(meeting));
    }

    /** Makes a request await every server, whether or not it is known to have this namespace. */
    #copyServers(): void {
      const known = this.#root.nodesMap;
      for (const uid of this.nodesMap.keys()) {
        if (uid.startsWith(WHOLE_SERVER) && !known.has(uid)) super.removeNode(uid);
      }
      for (const [uid, heardMs] of known) {
        if (uid.startsWith(WHOLE_SERVER)) this.nodesMap.set(uid, heardMs);
      }
    }
  };
}
