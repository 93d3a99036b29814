// The chat example in Chromium, behind nginx, against three servers with their default settings.

import { assertEquals } from "@std/assert";
import { chromium, type WebSocket } from "playwright-core";
import { CuttableLink } from "../cluster/replication/cuttable_link.ts";
import { locate, testWith } from "../deploy/program.ts";
import { Machines } from "../support/clusters/machines.ts";
import { freePorts } from "../support/free_ports.ts";
import { LONG_WAIT } from "../support/clusters/operations_page.ts";
import { poll, sleep } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { startNginx } from "./nginx.ts";

/** How long the page stays offline: longer than a non-browser client keeps trying to resume. */
const OFFLINE_SECONDS = Number(Deno.env.get("FELIX_TEST_OFFLINE_SECONDS") ?? 45);
const hostOf = (address: string) => address.split(":")[0]!;
const needed = locate("nginx") === undefined ? "nginx" : "chromium";

testWith(needed, "a chat user reaches one room, and outlasts being offline", async () => {
  const origin = `http://localhost:${(await freePorts(1))[0]}`;
  await using machines = await Machines.create();
  await machines.launch([1, 2, 3], { env: `FELIX_WEB_ORIGINS=${origin}` });
  const allow = "stream.manage,stream.read,stream.append:chat";
  await machines.felix(`credential create chat --allow '${allow}'`);
  const credentials = `${machines.folder}/chat.credentials.json`;
  const { brokers, ca } = JSON.parse(await Deno.readTextFile(credentials));
  await Deno.writeTextFile(`${machines.folder}/ca.pem`, ca);
  const nginx = await startNginx(
    `${machines.folder}/nginx`,
    brokers,
    `${machines.folder}/ca.pem`,
    hostOf,
  );
  await using _nginx = nginx.process;
  await using link = new CuttableLink(nginx.port);
  // The page connects first to the stream's leader, so it knows that broker both by URL and by
  // advertised address.
  await machines.felix("stream create chat");
  const leader = await poll(async () => {
    return JSON.parse(await machines.felix("topology chat --json")).shards[0].address;
  }, LONG_WAIT);
  const urls = [...new Set<string>([leader, ...brokers].map(hostOf))]
    .map((host) => `wss://127.0.0.1:${link.port}/${host}`);
  await using _backend = new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "-A", "examples/chat/backend.ts"],
    cwd: REPOSITORY_ROOT,
    env: {
      FELIX_CREDENTIALS_FILE: credentials,
      BROKER_URLS: `${urls}`,
      PORT: new URL(origin).port,
    },
  }).spawn();
  await poll(async () => (await fetch(`${origin}/session?room=8&user=bob`)).json(), LONG_WAIT);

  const args = ["--disable-gpu", "--ignore-certificate-errors"];
  await using browser = await chromium.launch({ executablePath: locate("chromium")!, args });
  const page = await browser.newPage();
  page.setDefaultTimeout(LONG_WAIT.deadlineMs);
  const sockets: WebSocket[] = [];
  page.on("websocket", (socket) => sockets.push(socket));
  await page.goto(`${origin}/?room=7&user=ada`);
  await page.getByText("connected", { exact: true }).waitFor();
  await poll(() => page.evaluate("document.forms[0].onsubmit !== null"));
  await page.fill("input", "hello");
  await page.keyboard.press("Enter");
  await page.getByText("hello").waitFor();
  const other = `Promise.all([
    client.stream("chat").publish("x", { subject: "rooms.8" }),
    ...[["rooms.8"], ["rooms.*"], undefined].map((subjects) =>
      client.stream("chat").read({ subjects })),
  ].map((call) => call.then(() => "done", (error) => error.code)))`;
  const codes = await poll(async () => {
    const seen: string[] = await page.evaluate(other);
    return !seen.some((code) => ["timeout", "connection"].includes(code)) && seen;
  }, LONG_WAIT);
  assertEquals(codes, new Array(4).fill("forbidden"));
  // Check for duplicates only among open sockets, because the client repeats a slow connection
  // attempt.
  await poll(() => {
    const open = sockets.filter((socket) => !socket.isClosed()).map((socket) => socket.url());
    return new Set(open).size === open.length;
  }, { what: "one socket a broker" });
  assertEquals(sockets.map((socket) => socket.url()).filter((url) => !urls.includes(url)), []);

  link.cut();
  await page.context().setOffline(true);
  const offline = sleep(1000 * OFFLINE_SECONDS);
  await machines.felix("pub chat elsewhere --subject rooms.8");
  await machines.felix("pub chat missed --subject rooms.7");
  await page.getByText("disconnected").waitFor();
  await offline;
  link.mend();
  await page.context().setOffline(false);
  await page.getByText("missed").waitFor();
  assertEquals(await page.locator("p, li").allTextContents(), ["connected", "hello", "missed"]);
});
