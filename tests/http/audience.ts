// Users who follow a stream of three shards on three servers as `EventSource` does, each with a
// token of their own, and who check that they get every record once and in order.

import { connect, type FelixClient } from "@felix/client";
import { assertEquals } from "@std/assert";
import type { Machines } from "../support/clusters/machines.ts";
import { poll, sleep } from "../support/poll.ts";

export const SERVERS = [1, 2, 3];
const SHARDS = [0, 1, 2];
const DEADLINE_MS = 180_000;

interface User {
  readonly token: string;
  /** The number of the next record of each shard. */
  readonly next: number[];
  lastId: string;
  connections: number;
}

export class Audience implements AsyncDisposable {
  readonly users: User[] = [];
  readonly #faults: string[] = [];
  readonly #stop = new AbortController();
  readonly #following: Promise<void>[] = [];
  readonly #http: Deno.HttpClient;
  readonly #brokers: readonly string[];
  #published = 0;

  private constructor(readonly client: FelixClient, credentials: { ca: string; brokers: [] }) {
    this.#http = Deno.createHttpClient({ caCerts: [credentials.ca] });
    this.#brokers = credentials.brokers;
  }

  /** Launches the servers, and creates the stream `news`. */
  static async launch(machines: Machines, env = ""): Promise<Audience> {
    await machines.launch(SERVERS, { env: `FELIX_WEB_TRUSTED_PROXIES=127.0.0.1 ${env}` });
    await machines.felix("stream create news --shards 3");
    await machines.felix("credential create app --allow stream.publish,stream.subscribe:news");
    const file = `${machines.folder}/app.credentials.json`;
    const credentials = JSON.parse(await Deno.readTextFile(file));
    const reconnect = { attempts: 1000, deadlineMs: DEADLINE_MS };
    const options = { credentials, reconnect, requestTimeoutMs: DEADLINE_MS };
    return new Audience(await connect({ ...options, transport: "tcp" }), credentials);
  }

  /** Adds users, spread over the servers, and waits until each is connected. */
  async join(count: number): Promise<void> {
    const end = this.users.length + count;
    let number = this.users.length;
    await Promise.all(Array.from({ length: 8 }, async () => {
      for (let own = number++; own < end; own = number++) {
        const allow = ["stream.read:news"];
        const token = await this.client.createToken({ subject: `user-${own}`, allow });
        const user = { token, next: SHARDS.map(() => this.#published), lastId: "", connections: 0 };
        this.users.push(user);
        await new Promise<void>((opened) => this.#following.push(this.#follow(user, own, opened)));
      }
    }));
  }

  /** Opens the event stream as the user with this number, whose server it also chooses. */
  request({ token, lastId }: Pick<User, "token" | "lastId">, number: number, turn = 0) {
    const broker = this.#brokers[(number + turn) % SERVERS.length];
    return fetch(`https://${broker}/v1/streams/news/events`, {
      client: this.#http,
      signal: this.#stop.signal,
      headers: {
        authorization: `Bearer ${token}`,
        accept: "text/event-stream",
        "x-forwarded-for": `127.9.${number >> 8}.${number & 255}`,
        ...lastId !== "" && { "last-event-id": lastId },
      },
    });
  }

  /** Publishes `rounds` records to each shard. */
  async publish(rounds: number, { pauseMs = 0, padding = "" } = {}): Promise<void> {
    const producer = await this.client.stream("news").producer();
    for (let round = 0; round < rounds; round++) {
      const record = JSON.stringify([this.#published++, padding]);
      await Promise.all(SHARDS.map((shard) => producer.publish(record, { shard })));
      await sleep(pauseMs);
    }
    await producer.close();
  }

  /** Waits until every user has every record. */
  async caughtUp(): Promise<void> {
    const behind = () => this.users.filter(({ next }) => Math.min(...next) < this.#published);
    await poll(() => this.#faults.length > 0 || (assertEquals(behind().length, 0), true), {
      what: "every user has every record",
      everyMs: 100,
      deadlineMs: DEADLINE_MS,
    });
    assertEquals(this.#faults.slice(0, 5), []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all([...this.#following, this.client.close()]);
    this.#http.close();
  }

  async #follow(user: User, number: number, opened: () => void): Promise<void> {
    for (let turn = 0; !this.#stop.signal.aborted; turn++) {
      try {
        const response = await this.request(user, number, turn);
        user.connections++;
        // `EventSource` gives up at any other status.
        if (response.status !== 200) this.#faults.push(await response.text());
        let rest = "";
        const { signal } = this.#stop;
        for await (const text of response.body!.pipeThrough(new TextDecoderStream(), { signal })) {
          const events = (rest + text).split("\n\n");
          rest = events.pop()!;
          for (const event of events) this.#take(user, event);
          if (user.lastId !== "") opened();
        }
      } catch {
        // Like `EventSource`, connect again after a network error.
      }
      if (!this.#stop.signal.aborted) await sleep(1000);
    }
  }

  #take(user: User, event: string): void {
    user.lastId = /^id: (.*)$/m.exec(event)?.[1] ?? user.lastId;
    const text = /^data: (.*)$/m.exec(event)?.[1];
    if (text === undefined || /^event: /m.test(event)) return;
    const { shard, data: [number] } = JSON.parse(text);
    if (number !== user.next[shard]) this.#faults.push(`${number} for ${user.next[shard]}`);
    user.next[shard] = number + 1;
  }
}

/** The process id of a server's broker. */
function brokerPid(machines: Machines, id: number): number {
  return Number(/started the broker, pid (\d+)/.exec(machines.log(id))![1]);
}

/** The number of files and sockets that the three brokers have open. Needs Linux. */
export function openFiles(machines: Machines): number {
  // Deno reads `/proc` only with all permissions.
  const args = SERVERS.map((id) => `/proc/${brokerPid(machines, id)}/fd`);
  return new Deno.Command("ls", { args }).outputSync().stdout.filter((byte) => byte === 10).length;
}
