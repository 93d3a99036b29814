// Authentication, origins, limits and shutdown of the HTTP API (spec/http.md §1 to §3, §8).

import { assert, assertEquals, assertMatch } from "@std/assert";
import { once } from "node:events";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { freePorts } from "../support/free_ports.ts";
import { poll, sleep } from "../support/poll.ts";
import { apiOf, codeOf, headOf, RawHttp, startBroker } from "./api.ts";

const MIB = 1024 * 1024;

Deno.test("the HTTP API authenticates and limits its callers", async (test) => {
  await using broker = await startBroker({ env: { FELIX_WEB_ORIGINS: "https://app.example" } });
  const api = apiOf(broker);

  await test.step("a request has the permissions of its own token", async () => {
    const token = await broker.mintToken(["stream.read:stream:t1/default/events"]);
    const reader = apiOf(broker, token);
    const publish = (as: typeof api) => as("POST streams/events/records", { text: "x" });
    const answers = await Promise.all([
      publish(reader),
      publish(api),
      reader("GET streams/events/records"),
    ]);
    assertEquals(answers.map(codeOf), ["403 forbidden", "201", "200"]);
    assertMatch(answers[0].json.detail, /stream\.append/);
    assertEquals(answers[0].headers.get("content-type"), "application/problem+json");
    for (const authorization of ["", "Bearer x", `Bearer ${token}x`, `Basic ${btoa("a:b")}`]) {
      const answer = await api("GET streams/events/records", undefined, { authorization });
      assertEquals(codeOf(answer), "401 unauthenticated");
    }
    const inQuery = await api(`GET streams/events/records?access_token=${token}`, undefined, {
      authorization: "",
    });
    assertEquals(inQuery.status, 401);
    assert(!broker.stdout.includes(token));
  });

  await test.step("error responses name the caller's mistake", async () => {
    const mistakes: [string, unknown, RegExp][] = [
      ["POST queues/mail/jobs", { data: 1, delay: 5 }, /^400 .*"delay"/],
      [
        "POST queues/mail/jobs",
        [{ data: 1 }, { data: 1, priority: 3e9 }],
        /^400 body\.1\.priority/,
      ],
      ["POST queues/mail/jobs", { to: "ada" }, /^400 .*goes in "data"/],
      ["GET streams/missing/records", undefined, /^404 .*felix stream create/],
      ["POST queues/mail/jobs", "{", /^400 the body is not valid JSON/],
      ["GET streams/events/records?form=1", undefined, /^400 query.*"form"/],
      ["GET streams/events/records?from=1&from=2", undefined, /^400 .*more than once/],
      ["PUT queues/mail/jobs", undefined, /^405 use GET, POST/],
      ["GET nothing", undefined, /^404 .*openapi/],
    ];
    for (const [line, body, expected] of mistakes) {
      const { status, json } = await api(line, body);
      assertMatch(`${status} ${json.detail}`, expected);
    }
    assertEquals((await api("GET queues/mail")).json.waiting, 0);
  });

  await test.step("the API renews its internal client after 1,000 group names", async () => {
    const accepted = () => broker.metric("felix_quic_connections_accepted_total");
    const before = await accepted();
    for (let at = 0; at <= 1000; at++) await api(`POST queues/mail/jobs?group=g${at}`, "{}");
    await api("GET queues/mail");
    assertEquals(await accepted(), before + 1);
  });

  await test.step("the HTTP API serves only the listed CORS origins", async () => {
    const from = (origin: string, method: string) =>
      api(`${method} queues/mail`, undefined, { origin });
    assertEquals(codeOf(await from("https://other.example", "GET")), "403 forbidden");
    for (const method of ["OPTIONS", "GET"]) {
      const { status, headers } = await from("https://app.example", method);
      assertEquals([status < 300, headers.get("access-control-allow-origin")], [
        true,
        "https://app.example",
      ]);
    }
  });

  await test.step("each request of a connection has its own method, path and token", async () => {
    using raw = await RawHttp.open(broker);
    const reader = await broker.mintToken(["stream.read:stream:t1/default/events"]);
    const entry = "caches/sessions/entries";
    const requests: [string, RegExp][] = [
      [headOf(broker, `PUT ${entry}/one`, "Content-Length: 6") + "grüß", /^HTTP\/1.1 204/],
      [headOf(broker, `GET ${entry}/one`), /^HTTP\/1.1 200.*grüß$/s],
      [headOf(broker, `GET ${entry}/one`).replace(broker.token, reader), /^HTTP\/1.1 403/],
      [headOf(broker, `GET ${entry}/two`), /^HTTP\/1.1 404/],
      [headOf(broker, `GET ${entry}/one?%C3%BC=1`), /^HTTP\/1.1 400.*"ü/s],
      [headOf(broker, `GET ${entry}/one?%C3%BC=1`), /^HTTP\/1.1 400.*"ü/s],
    ];
    for (const [request, expected] of requests) {
      await raw.send(request);
      assertMatch(await raw.until(/^HTTP\/1.1 204.*?\r\n\r\n|grüß|}\n/s), expected);
    }
  });

  await test.step("a connection already used for HTTP can be upgraded to WebSocket", async () => {
    using raw = await RawHttp.open(broker);
    await raw.send(headOf(broker, "GET health", "Connection: Upgrade", "Upgrade: h2c"));
    assertMatch(await raw.until(/"ok"}\n/), /^HTTP\/1.1 200/);
    const upgrade = ["Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13"];
    const offer = [
      `Sec-WebSocket-Key: ${"A".repeat(22)}==`,
      "Sec-WebSocket-Protocol: qmux-02.felix-1",
    ];
    await raw.send(headOf(broker, "GET ", ...upgrade, ...offer));
    assertMatch(await raw.until(/\r\n\r\n/), /^HTTP\/1.1 101/);
  });

  await test.step("an oversized or unauthenticated body is not buffered", async () => {
    const before = await broker.residentBytes();
    const chunk = `100000\r\n${"x".repeat(MIB)}\r\n`;
    const head = headOf(broker, "PUT caches/sessions/entries/a", "Transfer-Encoding: chunked");
    for (
      const [text, status] of [[head, 413], [head.replace("Bearer ", "Bearer x"), 401]] as const
    ) {
      using raw = await RawHttp.open(broker);
      const response = raw.until(/\r\n\r\n/);
      await raw.send(text);
      for (let sent = 0; sent < 300 && await raw.send(chunk); sent++);
      assertMatch(await response, new RegExp(`^HTTP/1.1 ${status}[^]*connection: close`));
    }
    const grownMib = (await broker.residentBytes() - before) / MIB;
    assert(grownMib < 250, `${grownMib} MiB`);
  });

  await test.step("a caller that reads no responses affects no other caller", async () => {
    await api("PUT caches/sessions/entries/large", "x".repeat(8 * MIB));
    using sockets = new DisposableStack();
    for (let count = 0; count < 12; count++) {
      const raw = sockets.use(await RawHttp.open(broker));
      await raw.send(headOf(broker, "GET caches/sessions/entries/large"));
    }
    await poll(async () => await broker.metric("felix_http_responses_total", "429") > 0);
    const other = apiOf(broker, await broker.mintFullToken("p:other"));
    assertEquals((await other("GET caches/sessions/entries/large")).status, 200);
    sockets.dispose();
    await poll(async () => (await api("GET caches/sessions/entries/large")).status === 200);
  });

  const entry = (key: string) => `caches/sessions/entries/${key}`;
  const put = (key: string, ...headers: string[]) =>
    `${headOf(broker, `PUT ${entry(key)}`, "Content-Length: 2", ...headers)}v1`;
  /** Sends `text` in one write, and returns the statuses that arrive until the broker closes. */
  const statusesOf = async (text: string) => {
    using raw = await RawHttp.open(broker);
    await raw.send(text);
    return Array.from((await raw.until()).matchAll(/HTTP\/1.1 (\d+)/g), (match) => match[1]).join();
  };

  await test.step("pipelined requests are applied in order", async () => {
    const pairs = Array.from(
      { length: 7 },
      (_, at) => put(`p${at}`) + headOf(broker, `GET ${entry(`p${at}`)}`),
    );
    const last = headOf(broker, "GET health", "Connection: close");
    assertEquals(await statusesOf(pairs.join("") + last), `${"204,200,".repeat(7)}200`);
  });

  await test.step("a pipelined write gets its response even if garbage follows it", async () => {
    const chunked = headOf(broker, `PUT ${entry("never")}`, "Transfer-Encoding: chunked");
    assertEquals(await statusesOf(`${put("a")}\0`), "204");
    assertEquals(await statusesOf(`${put("a")}${chunked}1\r\nx\r\nzz\r\n`), "204,400");
    assertEquals(await statusesOf(put("a", "Connection: close") + put("never")), "204");
    assertEquals(await statusesOf(`${chunked}zz\r\n`), "400");
    assertEquals((await api(`GET ${entry("never")}`)).status, 404);
  });

  await test.step("no request is applied after a response that closes the connection", async () => {
    const refused = `${headOf(broker, "POST nothing", "Content-Length: 2")}{}`;
    assertEquals(await statusesOf(refused + put("never")), "404");
    assertEquals((await api(`GET ${entry("never")}`)).status, 404);
  });

  await test.step("a bad or oversized header block is refused on a reused connection", async () => {
    const heads = [["\0", 400], [headOf(broker, "GET health", `X: ${"x".repeat(70_000)}`), 431]];
    for (const [head, status] of heads) {
      using raw = await RawHttp.open(broker);
      await raw.send(headOf(broker, "GET health"));
      await raw.until(/}\n/);
      await raw.send(`${head}`);
      assertMatch(await raw.until(), new RegExp(`^HTTP/1.1 ${status}`));
    }
  });

  await test.step("a body with a compressing transfer coding is refused", async () => {
    const coding = ["Transfer-Encoding: gzip, chunked", "Connection: close"];
    const head = headOf(broker, `PUT ${entry("never")}`, ...coding);
    assertEquals(await statusesOf(`${head}1\r\nx\r\n0\r\n\r\n`), "415");
  });

  await test.step("pipelining too many HTTP requests closes the connection", async () => {
    using raw = await RawHttp.open(broker);
    await raw.send(headOf(broker, "POST queues/mail/claims", "Content-Length: 0").repeat(100));
    assertEquals(await raw.until(), "");
  });

  await test.step("a shutdown ends long polls and event streams cleanly", async () => {
    using events = await RawHttp.open(broker);
    await events.send(headOf(broker, "GET streams/events/events"));
    await events.until(/id: \d+-0\n/);
    const waiting = api("POST queues/sms/claims", { waitMs: 50_000 });
    using idle = await RawHttp.open(broker);
    await idle.send(headOf(broker, "GET health"));
    await idle.until(/}\n/);
    await sleep(300);
    const stopped = broker.stop();
    await waiting;
    await idle.send(headOf(broker, "POST caches/sessions/counters/last", "Content-Length: 0"));
    assertMatch(await idle.until(/}\n/), /^HTTP\/1.1 200[^]*connection: close/);
    assertEquals(await stopped, 0);
    assertEquals([(await waiting).status, (await waiting).json], [200, []]);
    assertMatch(await events.until(), /\r\n0\r\n\r\n$/);
    assert(!/"level":"(error|ERROR)"|forced/.test(broker.stdout), broker.stdout);
  });
});

Deno.test("a user's quota counts connections, and a batch is authorized whole", async () => {
  await using broker = await startBroker({ env: { FELIX_PRINCIPAL_MAX_CONNECTIONS: "2" } });
  const permissions = [
    "stream.read:stream:t1/default/mail",
    "stream.append:stream:t1/default/mail/own",
  ];
  const tokenOf = (ttlSeconds: number) => broker.mintToken(permissions, "ada", ttlSeconds);
  for (const ttlSeconds of [1001, 2002, 3003]) {
    const api = apiOf(broker, await tokenOf(ttlSeconds));
    for (const other of [{ subject: "other" }, { keyBase64: btoa("other") }, {}]) {
      const records = [{ text: "x", subject: "own" }, { text: "x", ...other }];
      assertEquals(codeOf(await api("POST streams/mail/records", records)), "403 forbidden");
    }
    assertEquals((await api("GET streams/mail/records")).json.records, []);
  }
  const token = await tokenOf(4004);
  const follow = () =>
    fetch(`http://${broker.broker}/v1/streams/mail/events?access_token=${token}`);
  const [first, second, third] = [await follow(), await follow(), await follow()];
  assertEquals([first.status, second.status, third.status], [200, 200, 429]);
  assertEquals((await third.json()).reason, "tenant_quota");
  await first.body!.cancel();
  const own = [{ text: "x", subject: "own" }, { text: "x", key: "own" }];
  const publish = () => apiOf(broker, token)("POST streams/mail/records", own);
  await poll(async () => (await publish()).status === 201);
  await second.body!.cancel();
});

Deno.test("quotas and connection limits apply to HTTP callers", async () => {
  const env = { FELIX_MAX_CONNECTIONS_PER_IP: "4", FELIX_PRINCIPAL_PUBLISH_MSGS_PER_SEC: "1" };
  await using broker = await startBroker({ env });
  const publish = () =>
    apiOf(broker)("POST streams/events/records", Array(100).fill({ text: "x" }));
  const refused = await poll(async () => {
    const answer = await publish();
    return answer.status !== 201 && answer;
  });
  const { status, reason, outcome } = refused.json;
  assertEquals([status, reason, outcome], [429, "tenant_quota", "refused"]);
  assert(Number(refused.headers.get("retry-after")) >= 1);

  using sockets = new DisposableStack();
  let last = "";
  for (let count = 0; count < 5; count++) {
    const raw = sockets.use(await RawHttp.open(broker));
    await raw.send(headOf(broker, "GET health"));
    last = await raw.until(/}\n/);
  }
  assertMatch(last, /^HTTP\/1.1 429[^]*FELIX_MAX_CONNECTIONS_PER_IP/);
  assertEquals(await broker.metric("felix_quic_handshake_failures_total"), 0);
});

Deno.test("with FELIX_HTTP_API=false, plain HTTP requests get 426 Upgrade Required", async () => {
  await using broker = await startBroker({ env: { FELIX_HTTP_API: "false" } });
  assertEquals((await apiOf(broker)("GET health")).status, 426);
});

Deno.test("a client that resets an upload can reconnect at once from the same port", async () => {
  await using broker = await startBroker();
  const open = async (localPort: number) => {
    // The client's own kernel refuses the port until it has released the previous socket.
    const tcp = await poll(async () => {
      const tcp = connect({ host: "127.0.0.1", port: broker.port, localPort });
      await once(tcp, "connect");
      return tcp;
    }, { what: "a free local port", everyMs: 1 });
    const socket = connectTls({ socket: tcp, servername: "localhost", ca: broker.ca });
    await once(socket, "secureConnect");
    return { tcp, socket: socket.on("error", () => {}) };
  };
  const head = headOf(broker, "PUT caches/sessions/entries/a", "Content-Length: 1000000");
  const [port] = await freePorts(1);
  // Repeat many times, because only some connection resets go unreported.
  for (let round = 0; round < 200; round++) {
    const { tcp, socket } = await open(port!);
    await new Promise((done) => socket.write(head + "x".repeat(300_000), done));
    await once(tcp.resetAndDestroy(), "close");
    socket.destroy();
  }
});

Deno.test("a first request that arrives during a stall is answered", async () => {
  await using broker = await startBroker();
  // Connection pools keep spare connections. This one's 5 s for a first request end in the stall.
  using spare = await RawHttp.open(broker);
  await (spare.socket as Deno.TlsConn).handshake();
  await sleep(1000);
  Deno.kill(broker.pid, "SIGSTOP");
  try {
    await spare.send(headOf(broker, "GET health"));
    await sleep(5000);
  } finally {
    Deno.kill(broker.pid, "SIGCONT");
  }
  assertMatch(await spare.until(/}\n/), /^HTTP\/1.1 200/);
});
