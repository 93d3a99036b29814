// WebSocket URLs as addresses, and where advertised addresses are dialled.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { parseAddress, parseAddresses, parseAdvertisedAddress } from "../internal/address.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import { resolveSettings } from "../config/settings.ts";
import { endpointFor, seedWithSameUrl } from "./endpoint.ts";
import { isUnreachable } from "./hedged_dial.ts";

Deno.test("WebSocket URLs parse as addresses; different paths are different brokers", () => {
  assertEquals(parseAddresses("ws://[::1]:5000, wss://proxy/a, wss://proxy/b").map((a) => a.text), [
    "[::1]:5000",
    "wss://proxy/a",
    "wss://proxy/b",
  ]);
  assertEquals([parseAddress("wss://a").port, parseAddress("ws://localhost").port], [443, 80]);
  assertEquals(parseAdvertisedAddress("ws://localhost:5000"), null);
});

Deno.test("a URL that could leak a token is rejected and not quoted in the error", () => {
  for (const url of ["wss://a/?t=secret", "wss://u:secret@a", "wss://a/#secret", "ws://a/secret"]) {
    const { message } = assertThrows(() => parseAddress(url), InvalidArgumentError);
    assert(!message.includes("secret"), message);
  }
});

Deno.test("advertised addresses get the configured URL's path, and ws:// only on loopback", () => {
  const settings = { addresses: parseAddresses("ws://localhost/felix"), webSocketUrl: undefined };
  for (const [host, plaintext] of [["127.0.0.1", true], ["broker-2", false]] as const) {
    assertEquals(endpointFor(settings, parseAddress(host), 5001), {
      host,
      port: 5001,
      webSocket: { path: "/felix", plaintext },
    });
  }
});

Deno.test("an advertised broker address maps to the seed that has the same WebSocket URL", () => {
  const addresses = parseAddresses("wss://proxy/a, wss://proxy/b, wss://c:5000/felix");
  const seedOf = (text: string, webSocketUrl?: (broker: { host: string }) => string) =>
    seedWithSameUrl({ addresses, webSocketUrl }, parseAddress(text))?.text;
  const byHost = ({ host }: { host: string }) => `wss://proxy/${host}`;
  assertEquals(seedOf("b:5000", byHost), "wss://proxy/b");
  assertEquals(seedOf("d:5000", byHost), undefined);
  assertEquals(seedOf("wss://proxy/b", byHost), undefined);
  assertEquals(seedOf("b:5000", () => "no URL"), undefined);
  // Without `webSocketUrl`, an advertised address gets the path of the first configured URL.
  assertEquals(seedOf("proxy:443"), "wss://proxy/a");
  assertEquals(seedOf("c:5000"), undefined);
});

Deno.test("a WebSocket URL cannot be combined with another transport", async () => {
  const options = { addresses: "wss://a", tenant: "t", token: "x", transport: "tcp" } as const;
  await assertRejects(() => resolveSettings(options), InvalidArgumentError, "auto or websocket");
});

Deno.test("a WebSocket server that is down is dialled again, like a closed TCP port", () => {
  const cause = Object.assign(new Error("502"), { code: "server_unavailable" });
  assert(isUnreachable(new Error("dial failed", { cause })));
});
