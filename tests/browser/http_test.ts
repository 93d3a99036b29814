// The HTTP API behind nginx, against three servers with their default settings: the Python examples
// and an `EventSource` in Chromium lose nothing while a server is killed.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { connect } from "@felix/client";
import { chromium } from "playwright-core";
import { locate, testWith } from "../deploy/program.ts";
import { Machines } from "../support/clusters/machines.ts";
import { LONG_WAIT } from "../support/clusters/operations_page.ts";
import { poll, sleep } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { startBalancer } from "./nginx.ts";

const JOBS = 100;
const needed = locate("nginx") === undefined ? "nginx" : "chromium";

testWith(needed, "HTTP callers outlast the loss of a server", async () => {
  await using machines = await Machines.create();
  await using site = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(""),
  );
  const origin = `http://localhost:${site.addr.port}`;
  await machines.launch([1, 2, 3], { env: `FELIX_WEB_ORIGINS=${origin}` });
  for (const name of ["mail", "news"]) await machines.felix(`stream create ${name} --shards 3`);
  await machines.felix("credential create shop --allow 'stream.publish,stream.subscribe:*'");
  const read = async (path: string) =>
    JSON.parse(await Deno.readTextFile(`${machines.folder}/${path}`));
  const { brokers, ca, secret } = await read("shop.credentials.json");
  const nginx = await startBalancer(
    `${machines.folder}/nginx`,
    brokers,
    `${machines.folder}/prod/admin/ca.pem`,
  );
  await using _nginx = nginx.process;
  const url = `https://localhost:${nginx.port}`;
  using http = Deno.createHttpClient({ caCerts: [ca, await Deno.readTextFile(nginx.caFile)] });
  const ask = async (base: string, user: string, path: string) => {
    const headers = { authorization: `Basic ${btoa(user)}` };
    const response = await fetch(`${base}/v1/${path}`, { client: http, headers });
    return { ...await response.json(), status: response.status };
  };
  const shop = `shop:${secret}`;
  await poll(async () => (await ask(url, shop, "queues/mail")).status === 200, LONG_WAIT);
  const admin = await read("prod/admin/credentials.json");
  const refused = await ask(url, `${admin.name}:${admin.secret}`, "queues/mail");
  assertMatch(`${refused.status} ${refused.detail}`, /^403 credentials with .* are refused here/);
  assertEquals((await ask(url, `shop:${admin.secret}`, "queues/mail")).status, 401);

  await using client = await connect({ credentials: `${machines.folder}/shop.credentials.json` });
  const token = await client.createToken({ subject: "ada", allow: ["stream.read:news"] });
  const args = ["--disable-gpu", "--ignore-certificate-errors"];
  await using browser = await chromium.launch({ executablePath: locate("chromium")!, args });
  const page = await browser.newPage();
  await page.goto(origin);
  // One reader connects to each server, so exactly one reader loses its connection.
  await page.evaluate(`globalThis.seen = [[], [], []]; globalThis.opened = 0;
    for (const list of seen) {
      const events = new EventSource("${url}/v1/streams/news/events?access_token=${token}");
      events.onopen = () => opened++;
      events.onmessage = ({ data }) => list.push(JSON.parse(data).data);
    }`);
  await poll(async () => await page.evaluate("opened") === 3, LONG_WAIT);

  const python = (...args: string[]) =>
    new Deno.Command("python3", {
      args: ["-B", ...args],
      cwd: new URL("examples/python", REPOSITORY_ROOT),
      env: { FELIX_URL: url, FELIX_AUTH: shop, FELIX_CA_FILE: nginx.caFile },
      stdout: args[0] === "producer.py" ? "piped" : "null",
    }).spawn();
  await using _worker = python("worker.py", "mail");
  const produced = python("producer.py", "mail", `${JOBS}`).output();
  const producer = await client.stream("news").producer();
  let published = 0;
  const publish = async (count: number) => {
    for (const end = published + count; published < end; await sleep(10)) {
      await producer.publish(`${published}`, { key: `${published++}` });
    }
  };
  await publish(50);
  const mail = client.queue("mail");
  const [owner] = await client.shardOwners("stream", "mail");
  const killed = Number(/127\.0\.0\.(\d)/.exec(owner!.addr!)![1]);
  await machines.kill(killed);
  await publish(100);

  const ids = new TextDecoder().decode((await produced).stdout).trim().split("\n");
  const results = await Promise.all(ids.map((id) => mail.job(id).result({ timeoutMs: 120_000 })));
  assertEquals(results, Array.from({ length: JOBS }, (_, number) => number ** 2));
  assertEquals((await Array.fromAsync(mail.jobs("completed"))).length, JOBS);
  const all = Array.from({ length: published }, (_, number) => number);
  await poll(() => page.evaluate(`seen.every(({ length }) => length >= ${published})`), LONG_WAIT);
  for (const list of await page.evaluate<number[][]>("seen")) {
    assertEquals(list.sort((a, b) => a - b), all);
  }
  assert(await page.evaluate<number>("opened") > 3, "no reader had to reconnect");

  await machines.felix("credential delete shop --yes");
  const survivor = `https://${brokers.find((at: string) => !at.startsWith(`127.0.0.${killed}`))}`;
  await poll(async () => (await ask(survivor, shop, "queues/mail")).status === 401, LONG_WAIT);
  assertEquals([1, 2, 3].filter((id) => machines.log(id).includes(secret)), []);
});
