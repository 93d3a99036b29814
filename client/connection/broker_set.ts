// The known brokers and the entry broker, which handles requests not tied to a shard. Seeds are
// never forgotten; the other addresses come from the latest discovery. After a failure, other
// brokers are tried before the failed one (spec/client.md §12.1, §12.2).

import { parseAdvertisedAddress } from "../internal/address.ts";
import type { BrokerAddress } from "../internal/address.ts";
import { ConnectionError } from "../errors/classes.ts";
import type { BrokerInfo, ConnectionInfo } from "../types.ts";
import { Broker } from "./broker.ts";
import type { ClientCore } from "./client_core.ts";
import { seedWithSameUrl } from "./endpoint.ts";
import { firstToAnswer } from "./first_to_answer.ts";

export class BrokerSet {
  readonly #core: ClientCore;
  readonly #seeds: readonly BrokerAddress[];
  readonly #brokers = new Map<string, Broker>();
  /**
   * Maps an advertised address to the configured (seed) broker that has the same WebSocket URL, so
   * that both addresses share one connection pool.
   */
  readonly #aliases = new Map<string, Broker>();
  readonly #onEntryChanged: (entry: Broker) => void;
  #discovered: readonly BrokerInfo[] = [];
  #entry: Broker;
  #reaching: Promise<Broker> | null = null;
  #isClosed = false;

  /** Starts with the seeds; `onEntryChanged` is called on each connection to a new entry broker. */
  constructor(core: ClientCore, onEntryChanged: (entry: Broker) => void) {
    this.#core = core;
    this.#seeds = core.settings.addresses;
    this.#onEntryChanged = onEntryChanged;
    this.#entry = this.broker(this.#seeds[0]!);
  }

  /** The entry broker, connected or not. */
  get entry(): Broker {
    return this.#entry;
  }

  /** Whether the cluster is known to advertise only other addresses than the entry broker's. */
  get isEntryUnlisted(): boolean {
    const { text } = this.#entry.address;
    return this.#discovered.length > 0 &&
      this.#discovered.every(({ addr }) => parseAdvertisedAddress(addr)?.text !== text);
  }

  connections(): ConnectionInfo[] {
    return [...this.#brokers.values()].flatMap((broker) => broker.links.map((link) => link.info()));
  }

  /** All brokers that the client has connected to or tried to. */
  get brokers(): IterableIterator<Broker> {
    return this.#brokers.values();
  }

  /** Broker addresses that the client may dial: those discovered and those configured (seeds). */
  endpoints(): BrokerAddress[] {
    const all = new Map<string, BrokerAddress>();
    for (const { addr } of this.#discovered) {
      const address = parseAdvertisedAddress(addr);
      if (address !== null) all.set(address.text, address);
    }
    for (const seed of this.#seeds) all.set(seed.text, seed);
    return [...all.values()];
  }

  discover(brokers: readonly BrokerInfo[]): void {
    this.#discovered = brokers;
  }

  /** Address of a node by name; `null` when it is not known. */
  addressOfNode(nodeId: string): BrokerAddress | null {
    const found = this.#discovered.find((info) => info.nodeId === nodeId);
    return parseAdvertisedAddress(found?.addr);
  }

  /** The broker at an address. If a seed resolves to the same URL, returns the seed's broker. */
  broker(address: BrokerAddress): Broker {
    const known = this.#brokers.get(address.text) ?? this.#aliases.get(address.text);
    if (known !== undefined) return known;
    const seed = seedWithSameUrl(this.#core.settings, address);
    const broker = seed === undefined
      ? new Broker(this.#core, address, () => this.#isUnproven(address))
      : this.broker(seed);
    (seed === undefined ? this.#brokers : this.#aliases).set(address.text, broker);
    // A late answer can name a new broker, which must not be dialled either.
    if (this.#isClosed) void broker.close();
    return broker;
  }

  /** Whether `address` was discovered, not configured, and no such address has worked yet. */
  #isUnproven(address: BrokerAddress): boolean {
    const isSeed = ({ text }: BrokerAddress) => this.#seeds.some((seed) => seed.text === text);
    return !isSeed(address) &&
      [...this.#brokers.values()].every((each) => each.negotiated === null || isSeed(each.address));
  }

  /**
   * Returns a connected entry broker. Tries the current one first unless it is suspect.
   * @throws {AuthError} a token was refused; no further broker is tried
   * @throws {ConnectionError} no broker could be reached
   */
  async reach(): Promise<Broker> {
    if (this.#entry.connected && !this.#entry.suspect) return this.#entry;
    return await (this.#reaching ??= this.#reachAny().finally(() => this.#reaching = null));
  }

  /** Human-readable failure of each broker that was tried. */
  get lastErrors(): string[] {
    return [...this.#brokers.values()].flatMap(({ lastError }) => lastError ?? []);
  }

  async #reachAny(): Promise<Broker> {
    const order = this.#order();
    try {
      const broker = await firstToAnswer(order, async (broker, isLate) => {
        const link = await broker.anyLink();
        if (isLate()) link.retireUnused();
        return broker;
      });
      this.useAsEntry(broker);
      return broker;
    } catch (error) {
      if (!(error instanceof ConnectionError) || order.length === 1) throw error;
      throw new ConnectionError(error.phase, {
        message: `no broker could be reached: ${this.lastErrors.join("; ")}`,
        operation: "connect",
        cause: error,
      });
    }
  }

  /** Closes all connections, and lets no further dial start; resolves once they have ended. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#brokers.values()].map((broker) => broker.close()));
  }

  #order(): Broker[] {
    const entry = this.#entry;
    return entry.suspect ? [...this.others(), entry] : [entry, ...this.#othersInOrder()];
  }

  #othersInOrder(): Broker[] {
    const listed = this.endpoints().map((address) => this.broker(address));
    // A broker that joined after the last discovery may be the only one left.
    const connected = [...this.#brokers.values()].filter((broker) => broker.connected);
    return [...new Set([...listed, ...connected])].filter((broker) => broker !== this.#entry);
  }

  /** Every known broker except the entry, in random order. */
  others(): Broker[] {
    const others = this.#othersInOrder();
    for (let at = others.length - 1; at > 0; at--) {
      const with_ = Math.floor(this.#core.random() * (at + 1));
      [others[at], others[with_]] = [others[with_]!, others[at]!];
    }
    return others;
  }

  /** Makes a connected broker the entry broker, which gets the requests not tied to a shard. */
  useAsEntry(broker: Broker): void {
    broker.suspect = false;
    this.#entry = broker;
    this.#onEntryChanged(broker);
  }
}
