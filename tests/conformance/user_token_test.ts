// A backend creates a token for one user, who can read and append, and nothing else
// (spec/auth.md §9.2, §16).

import { connect } from "@felix/client";
import { InvalidArgumentError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { startFelix } from "../../testing.ts";
import { testWithPermissions } from "../support/permissions.ts";

const codeOf = (call: Promise<unknown>) => call.then(() => "accepted", (error) => error.code);

testWithPermissions("a user token grants only the streams and cache keys it lists", async () => {
  await using felix = await startFelix();
  const backend = felix.client;
  for (const name of ["room-7", "lobby"]) await backend.stream(name, { create: true }).publish("a");
  await backend.cache("presence", { create: true }).put("room-7:ada", "here");
  const allow = [
    "stream.read:room-*",
    "stream.read,stream.append:room-7",
    "cache.read:presence/room-7:*",
  ];
  const token = () => backend.createToken({ subject: "ada", allow, ttlMs: 600_000 });
  const { controlPlane: _, ...options } = felix.options;
  await using user = await connect({ ...options, token });

  const room = user.stream("room-7");
  await using events = await room.subscribe();
  await room.publish("b");
  assertEquals((await events.readBatch(1))[0]!.text(), "b");
  assertEquals((await room.read()).records.length, 2);
  assertEquals(await codeOf(user.cache("presence").get("room-7:ada")), "accepted");

  const forbidden = {
    otherRoom: () => user.stream("lobby").subscribe({ shard: 0 }),
    otherKey: () => user.cache("presence").get("lobby:bob"),
    group: () => room.group("g").poll(),
    job: () => user.queue("room-7").add(1),
  };
  for (const [name, call] of Object.entries(forbidden)) {
    assertEquals([name, await codeOf(call())], [name, "forbidden"]);
  }
  const mistakes = [
    user.createToken({ subject: "bob", allow }),
    backend.createToken({ subject: "bob", allow: ["room-7"] }),
    backend.createToken({ subject: "bob", allow: [`${"stream.read,".repeat(500)}stream.read:a`] }),
    backend.createToken({ subject: "bob", allow, ttlMs: 3_600_001 }),
    backend.createToken({ subject: "bob", allow: ["stream.reed:room-7"] }),
  ];
  assertEquals(await Promise.all(mistakes.map(codeOf)), [
    "invalid_argument",
    "invalid_argument",
    "invalid_argument",
    "invalid_argument",
    "validation_error",
  ]);
});

testWithPermissions(
  "a token's filter takes names literally, and a prefix of subjects is refused",
  async () => {
    await using felix = await startFelix();
    await using backend = await connect(felix.options);
    await backend.stream("chat", { create: true }).publish("a");
    const allow = ["stream.read,stream.append:filter:chat/rooms.{room}.*"];
    const tokenFor = (room: string) =>
      backend.createToken({ subject: "ada", allow, names: { room } });
    for (const room of ["", "*", ">", "7.staff", undefined as never]) {
      assertEquals(await codeOf(tokenFor(room)), "invalid_argument");
    }
    for (const other of ["cache.read:sessions/{room}:*", "stream.read:filter:chat-{room}/>"]) {
      const token = backend.createToken({ subject: "ada", allow: [other], names: { room: "7" } });
      assertEquals(await codeOf(token), "invalid_argument");
    }
    const { controlPlane: _, ...options } = felix.options;
    await using user = await connect({ ...options, token: await tokenFor("a/{b}*") });
    const codes = ["rooms.a/{b}*.x", "rooms.a/{b}c.x", "rooms.a/{b}*.x.y"]
      .map((subject) => codeOf(user.stream("chat").publish("x", { subject })));
    assertEquals(await Promise.all(codes), ["accepted", "forbidden", "forbidden"]);

    await backend.createToken({
      subject: "ada",
      allow: ["stream.read:chat/a.>", "stream.read:c*"],
    });
    for (const object of ["chat/rooms.*", "chat/*", "stream:t1/default/chat/rooms*"]) {
      const allow = [`stream.read:${object}`];
      const create = () => backend.createToken({ subject: "ada", allow });
      await assertRejects(create, InvalidArgumentError, "ACTION:filter:STREAM/");
    }
  },
);
