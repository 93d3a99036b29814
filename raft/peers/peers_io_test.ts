// A member's links: each message reaches its recipient's current address, and nothing is sent after
// closing.

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { PeerHeader } from "./access.ts";
import { Peers } from "./peers.ts";
import { CountingLink, identityOf, messageOf, Receiver } from "./testing/peers_fixture.ts";

Deno.test("messages go to a member's current address, and none is sent after close", async () => {
  const [before, after] = [new Receiver(), new Receiver()];
  const listeners = [await before.listen(), await after.listen()];
  let address: string | null = null;
  const lost: number[] = [];
  const peers = new Peers({
    identity: identityOf(1),
    tls: null,
    addressOf: (id) => id === 2 ? address : null,
    lost: (id) => void lost.push(id),
  });
  peers.send([messageOf(1)]);
  assertEquals(await peers.request(2, "any", new Uint8Array(0), 300_000), null);
  address = `127.0.0.1:${listeners[0]!.port}`;
  peers.send([messageOf(2), { ...messageOf(3), to: 3 }, messageOf(4)]);
  await poll(() => before.messages.length === 2);
  address = `127.0.0.1:${listeners[1]!.port}`;
  peers.send([messageOf(5)]);
  await poll(() => after.messages.length === 1);
  assertEquals(before.messages, [messageOf(2), messageOf(4)]);
  assertEquals(after.messages, [messageOf(5)]);
  assertEquals(lost, []);
  peers.close();
  peers.send([messageOf(6)]);
  assertEquals(await peers.request(2, "any", new Uint8Array(0), 300_000), null);
  for (const listener of listeners) await listener.close();
  assertEquals(after.messages.length, 1);
});

Deno.test("a link names its sender's address, if a header can carry it", async () => {
  const receiver = new Receiver();
  const listener = await receiver.listen();
  for (const [at, own] of ["one.test:8444", "один.test:8444"].entries()) {
    const addressOf = (id: number) => id === 1 ? own : `127.0.0.1:${listener.port}`;
    const peers = new Peers({ identity: identityOf(1), tls: null, addressOf, lost: () => {} });
    peers.send([messageOf(1)]);
    await poll(() => receiver.messages.length > at);
    peers.close();
  }
  await listener.close();
  assertEquals(receiver.addresses, ["one.test:8444", null]);
});

Deno.test("only a valid address from an authenticated sender is passed on", async () => {
  const receiver = new Receiver();
  const listener = await receiver.listen();
  const stranger = new CountingLink(listener.port, {
    [PeerHeader.address]: "one.test:8444",
    [PeerHeader.token]: "Bearer wrong",
  });
  stranger.send([messageOf(1)]);
  await poll(() => stranger.lost > 0);
  stranger.close();
  const member = new CountingLink(listener.port, { [PeerHeader.address]: "one.test/path" });
  member.send([messageOf(2)]);
  await poll(() => receiver.messages.length > 0);
  member.close();
  await listener.close();
  assertEquals(receiver.addresses, [null]);
});
