// Many chat users in one process, each a client of the browser build as in examples/chat/page.js.
// It answers one command per line, and ends when its standard input does.

import { connect } from "@felix/client";
import { linesOf, sendLine } from "../worker.ts";

/** One user's session, as the chat's backend would return it. */
export interface ChatSession {
  readonly addresses: readonly string[];
  readonly tenant: string;
  readonly room: string;
  /** A room that the user must not be able to read or write. */
  readonly other: string;
  readonly token: string;
}

/** What the users of one process have seen. */
export interface ChatCounts {
  /** Users that received the message of their own room. */
  readonly received: number;
  /** Messages from the wrong room, calls accepted for it, and subscriptions that ended. */
  readonly failures: number;
  readonly disconnects: number;
}

const JOINS_AT_ONCE = 4;

/**
 * Gives each socket its own address in `x-forwarded-for`, as real users would have. All users here
 * share one IP address and would otherwise exceed the brokers' default per-address limit.
 */
function giveSocketsAddresses(processIndex: number): void {
  let count = 0;
  globalThis.WebSocket = class extends WebSocket {
    constructor(url: string | URL, protocols: string[]) {
      const address = `10.${processIndex}.${++count >> 8 & 255}.${count & 255}`;
      super(url, { protocols, headers: { "x-forwarded-for": address } });
    }
  } as typeof WebSocket;
}

/** Slows the client's housekeeping timer, because thousands of clients share one CPU here. */
function slowHousekeeping(): void {
  const original = setInterval;
  const slowed = (run: () => void, ms: number) => original(run, ms === 250 ? 5000 : ms);
  globalThis.setInterval = slowed as typeof setInterval;
}

const counts = { received: 0, failures: 0, disconnects: 0 };

async function join({ addresses, tenant, room, other, token }: ChatSession): Promise<void> {
  const client = await connect({
    addresses,
    webSocketUrl: ({ host }) => addresses.find((url) => url.endsWith(host))!,
    tenant,
    token,
    hooks: { onStatus: ({ state }) => void (state === "disconnected" && counts.disconnects++) },
  });
  const chat = client.stream("chat");
  const events = await chat.subscribe({ subjects: [room], start: "earliest" });
  for (
    const call of [chat.read({ subjects: [other] }), chat.publish("", { subject: other })].map(
      (each) => each.catch((error) => error),
    )
  ) if ((await call).code !== "forbidden") counts.failures++;
  const read = async () => {
    for await (const event of events) counts[event.text() === room ? "received" : "failures"]++;
  };
  void read().catch(() => {}).then(() => counts.failures++);
}

if (import.meta.main) {
  giveSocketsAddresses(Number(Deno.args[0]));
  slowHousekeeping();
  for await (const line of linesOf(Deno.stdin.readable)) {
    const sessions = (JSON.parse(JSON.parse(line).work) as ChatSession[]).values();
    const joinAll = async () => {
      for (const session of sessions) await join(session);
    };
    await Promise.all(Array.from({ length: JOINS_AT_ONCE }, joinAll))
      .then(() => sendLine(counts), (error) => sendLine({ error: Deno.inspect(error) }));
  }
  Deno.exit(0);
}
