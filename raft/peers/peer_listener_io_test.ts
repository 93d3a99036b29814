// A listener rejects or disconnects misbehaving clients, with a status, without affecting others.
// Plain HTTP reaches the same routes.

import { assertEquals, assertGreater, assertLess, assertMatch } from "@std/assert";
import { poll, within } from "../../tests/support/poll.ts";
import { peerHeaders } from "./access.ts";
import { ByteWriter } from "./byte_writer.ts";
import { FrameKind, MAX_FRAME_BYTES } from "./frames.ts";
import { encodeMessage } from "./message_codec.ts";
import type { PeerListener } from "./peer_listener.ts";
import { CountingLink, identityOf, messageOf, Receiver } from "./testing/peers_fixture.ts";
import { encodeRequest, writeFrame } from "./requests.ts";
import type { PeerAnswer } from "./requests.ts";
import { askMember } from "./ask_member.ts";
import { MEMBER_TLS, STRANGER_TLS } from "./testing/tls_fixture.ts";

const NOTHING = new Uint8Array(0);
const REFUSALS: readonly [string, Record<string, string>, number][] = [
  ["cluster_id", { "x-felix-raft-cluster-id": "green" }, 403],
  ["token", { "authorization": "Bearer wrong" }, 401],
  ["proto", { "x-felix-raft-proto": "2" }, 426],
  ["from", { "x-felix-raft-from": "0" }, 400],
  ["target", { "x-felix-raft-to": "3" }, 421],
  ["genesis", { "x-felix-raft-genesis": "cd" }, 403],
];

/** Defines a test with a listening member; it must leak no timer, socket or promise. */
function test(
  name: string,
  run: (hearer: Receiver, listener: PeerListener) => Promise<void>,
): void {
  const fn = async () => {
    const hearer = new Receiver();
    const listener = await hearer.listen();
    try {
      await run(hearer, listener);
    } finally {
      await within(listener.close(), "the end of a listener");
    }
  };
  Deno.test({ name, fn });
}

/** Connects and writes `text` (by default member 1's upgrade request), followed by `behind`. */
async function connect(
  port: number,
  text?: string,
  more = {},
  behind: Uint8Array = NOTHING,
): Promise<Deno.TcpConn> {
  const headers = { ...peerHeaders(identityOf(1), 2), ...more };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`).join("");
  const upgrade = "connection: upgrade\r\nupgrade: felix-raft\r\n";
  const connection = await Deno.connect({ hostname: "127.0.0.1", port });
  const bytes = new TextEncoder().encode(
    text ?? `GET /internal/raft/stream HTTP/1.1\r\nhost: a\r\n${upgrade}${lines}\r\n`,
  );
  await connection.write(new Uint8Array([...bytes, ...behind]));
  return connection;
}

/** Reads until the other side closes the connection. */
async function readAll(connection: Deno.TcpConn): Promise<string> {
  let text = "";
  const piece = new Uint8Array(4096);
  try {
    for (;;) {
      const size = await within(connection.read(piece), `the end of a connection after ${text}`);
      if (size === null) return text;
      text += new TextDecoder().decode(piece.subarray(0, size));
    }
  } catch (error) {
    if (error instanceof Deno.errors.ConnectionReset) return text;
    throw error;
  } finally {
    connection.close();
  }
}

test(
  "a rejected peer gets a status, is counted, and its data is dropped",
  async (hearer, { port }) => {
    for (const [reason, headers, status] of REFUSALS) {
      assertMatch(
        await readAll(await connect(port, undefined, headers)),
        new RegExp(`^HTTP/1.1 ${status} `),
      );
      const link = new CountingLink(port, headers);
      assertEquals(await within(link.request("any", NOTHING, 300_000), "a refused question"), null);
      assertGreater(link.lost, 0);
      link.close();
      assertEquals(hearer.refusals.splice(0), [reason, reason]);
    }
  },
);

test("a message with a forged sender is dropped", async (hearer, { port }) => {
  const link = new CountingLink(port);
  link.send([messageOf(1, 3), { ...messageOf(2), to: 3 }, messageOf(3)]);
  await poll(() => hearer.messages.length > 0);
  assertEquals(hearer.messages, [messageOf(3)]);
  link.close();
});

test("malformed data closes only the connection that sent it", async (_hearer, { port }) => {
  const link = new CountingLink(port);
  await link.request("any", NOTHING, 30_000);
  assertMatch(await readAll(await connect(port, "nonsense\r\n\r\n")), /^(HTTP\/1.1 400 .*)?/);
  // An oversized frame, an unknown kind, a malformed message and a malformed request.
  for (const hex of ["ffffffff00", "0000000109", "0000000100ff", "0000000101ff"]) {
    const connection = await connect(port);
    await connection.read(new Uint8Array(4096));
    await connection.write(Uint8Array.fromHex(hex));
    assertEquals(await readAll(connection), "");
  }
  assertEquals((await link.request("any", NOTHING, 30_000))?.status, 200);
  assertEquals(link.lost, 0);
  link.close();
});

test("the listener closes a connection that the peer half-closed", async (_hearer, { port }) => {
  const connection = await connect(port);
  await connection.read(new Uint8Array(4096));
  await connection.closeWrite();
  assertEquals(await readAll(connection), "");
});

test("a listener closes while peers and clients are connected", async (_hearer, { port }) => {
  const open = [
    await connect(port),
    await connect(port, undefined, { authorization: "no" }),
    await connect(port, "GET /internal/raft/status HTTP/1.1\r\nhost: a"),
    await connect(port, ""),
  ];
  await open[0]!.read(new Uint8Array(4096));
  await open[1]!.read(new Uint8Array(4096));
  setTimeout(() => open.forEach((connection) => connection.close()), 0);
});

test("a frame sent together with the upgrade request is delivered", async (hearer, { port }) => {
  const writer = new ByteWriter();
  writeFrame(writer, FrameKind.message, () => encodeMessage(writer, messageOf(1)));
  const connection = await connect(port, undefined, {}, writer.take());
  await poll(() => hearer.messages.length === 1);
  connection.close();
});

test("a peer that does not read its responses is disconnected", async (hearer, { port }) => {
  const body = new Uint8Array(4 * 1024 * 1024);
  hearer.answer = () => Promise.resolve({ status: 200, body });
  const connection = await connect(port);
  await connection.read(new Uint8Array(4096));
  const writer = new ByteWriter();
  for (let id = 0; id < 20; id++) encodeRequest(writer, { id, route: "any", body: NOTHING });
  await connection.write(writer.take());
  assertLess((await readAll(connection)).length, 10 * body.length);
});

test(
  "a handler error affects neither the process nor other requests",
  async (hearer, { port }) => {
    const link = new CountingLink(port);
    hearer.answer = (route, body) => {
      if (route === "throw") throw new TypeError("at once");
      if (route === "reject") return Promise.reject(new TypeError("later"));
      return Promise.resolve({ status: 200, body });
    };
    const answers = ["throw", "reject", "fine"].map((route) =>
      link.request(route, NOTHING, 30_000)
    );
    assertEquals((await Promise.all(answers)).map((answer) => answer?.status), [500, 500, 200]);
    hearer.hear = ({ term }) => {
      if (term === 1) throw new TypeError("a message");
    };
    link.send([messageOf(1)]);
    await poll(() => {
      link.send([messageOf(2)]);
      return hearer.messages.some(({ term }) => term === 2);
    });
    link.close();
  },
);

test(
  "an unread body does not block the next request",
  async (_hearer, { port }) => {
    const body = new Uint8Array(1024 * 1024);
    const ask = (more: string) => `POST /else HTTP/1.1\r\nhost: a\r\n${more}\r\n\r\n`;
    const connection = await connect(port, ask(`content-length: ${body.length}`), {}, body);
    await connection.write(new TextEncoder().encode(ask("content-length: 0\r\nconnection: close")));
    assertEquals((await readAll(connection)).match(/HTTP\/1.1 403/g)?.length, 2);
  },
);

test("HTTP routes work; unknown paths and large bodies are refused", async (hearer, { port }) => {
  const { "x-felix-raft-to": _to, "x-felix-raft-from": _from, ...headers } = peerHeaders(
    identityOf(1),
    0,
  );
  const ask = async (path: string, body: Uint8Array<ArrayBuffer>, more = {}) => {
    const url = `http://127.0.0.1:${port}${path}`;
    const response = await fetch(url, { method: "POST", body, headers: { ...headers, ...more } });
    return [response.status, await response.text()];
  };
  hearer.answer = (route, body, from) =>
    Promise.resolve({
      status: 200,
      body: new TextEncoder().encode(`${route} ${body.length} ${from}`),
    });
  assertEquals(await ask("/internal/raft/status?a=b", new Uint8Array(3)), [200, "status 3 0"]);
  const most = new Uint8Array(MAX_FRAME_BYTES);
  assertEquals(await ask("/internal/raft/propose", most), [200, `propose ${most.length} 0`]);
  assertEquals(await ask("/else", most), [404, '{"error":"not_found"}']);
  assertEquals(await ask("//", NOTHING), [404, '{"error":"not_found"}']);
  const tooLarge = await ask("/internal/raft/propose", new Uint8Array(MAX_FRAME_BYTES + 1));
  assertEquals(tooLarge, [413, '{"error":"payload_too_large"}']);
  const far = await ask("/internal/raft/propose", new Uint8Array(3 * MAX_FRAME_BYTES));
  assertEquals(far, [413, '{"error":"payload_too_large"}']);
  const refused = await ask("/internal/raft/propose", most, { authorization: "no" });
  assertEquals(refused, [401, '{"error":"token"}']);
  assertEquals(hearer.refusals, ["token"]);
});

Deno.test("with TLS only certificates from the group's CA are accepted", async () => {
  const hearer = new Receiver();
  const listener = await hearer.listen(0, MEMBER_TLS);
  const { port } = listener;
  for (const host of ["localhost", "127.0.0.1"]) {
    const member = new CountingLink(`${host}:${port}`, {}, MEMBER_TLS);
    member.send([messageOf(1)]);
    assertEquals((await member.request("any", NOTHING, 30_000))?.status, 200, host);
    assertEquals(hearer.messages.splice(0), [messageOf(1)]);
    member.close();
  }
  const bare = { ca: MEMBER_TLS.ca } as typeof MEMBER_TLS;
  for (const tls of [STRANGER_TLS, bare, undefined]) {
    const stranger = new CountingLink(`localhost:${port}`, {}, tls);
    stranger.send([messageOf(1)]);
    assertEquals(await within(stranger.request("any", NOTHING, 300_000), "a stranger"), null);
    assertGreater(stranger.lost, 0);
    stranger.close();
  }
  await readAll(await connect(port, "nonsense\r\n\r\n"));
  assertEquals(hearer.messages, []);
  await listener.close();
  // A member also refuses a listener whose certificate is from another CA.
  const impostor = await hearer.listen(0, { ...STRANGER_TLS, ca: MEMBER_TLS.ca });
  const member = new CountingLink(`localhost:${impostor.port}`, {}, MEMBER_TLS);
  assertEquals(await within(member.request("any", NOTHING, 300_000), "an impostor"), null);
  member.close();
  // Once the listener reloads a trusted certificate, peers accept it without a restart.
  impostor.renewCertificates(MEMBER_TLS);
  const again = new CountingLink(`localhost:${impostor.port}`, {}, MEMBER_TLS);
  assertEquals((await again.request("any", NOTHING, 30_000))?.status, 200);
  again.close();
  const { clusterId, token } = identityOf(2);
  for (const host of ["localhost", "127.0.0.1"]) {
    const access = { clusterId, token, tls: MEMBER_TLS };
    assertEquals((await askMember(access, `${host}:${impostor.port}`, "any"))?.status, 200, host);
  }
  await impostor.close();
});

for (const tls of [null, MEMBER_TLS]) {
  const how = tls === null ? "plain" : "with certificates";
  Deno.test(`only unauthenticated connections time out: ${how}`, async () => {
    await using ends = new AsyncDisposableStack();
    const hearer = new Receiver();
    const listener = await hearer.listen(0, tls, { proofMs: 2000 });
    ends.defer(() => listener.close());
    const answer = Promise.withResolvers<PeerAnswer>();
    let asked = 0;
    hearer.answer = (route) => {
      // A link whose probes get no answer closes itself.
      if (route === "alive") return Promise.resolve({ status: 200, body: NOTHING });
      asked++;
      return answer.promise;
    };
    const address = `127.0.0.1:${listener.port}`;
    const member = new CountingLink(address, {}, tls ?? undefined);
    ends.defer(() => member.close());
    const waiting = [
      member.request("any", NOTHING, 60_000),
      askMember({ ...identityOf(2), tls }, address, "any", NOTHING, 60_000),
    ];
    await poll(() => asked === 2, { what: "both questions" });
    const texts = ["", "GET / HT", "GET / HTTP/1.1\r\nhost: a\r\n\r\n"];
    await Promise.all(texts.map(async (text) => readAll(await connect(listener.port, text))));
    answer.resolve({ status: 200, body: NOTHING });
    assertEquals((await Promise.all(waiting)).map((each) => each?.status), [200, 200]);
  });
}
