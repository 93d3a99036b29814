// In real Chromium, publishes with a shard, an id or an expected offset leave the page as plain
// bytes (spec/wire.md §5.9), and are stored unchanged.

import type * as felix from "@felix/client";
import { RAW_PUBLISH } from "@felix/wire/internal";
import { assert, assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { chromium } from "playwright-core";
import { locate, testWith } from "../deploy/program.ts";
import { run } from "../support/install.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

/** A record whose payload is in hexadecimal, which passes to and from a page quickly. */
interface Sample {
  readonly hex: string;
  readonly subject?: string;
  readonly headers?: Record<string, string>;
}

const EVERY_BYTE = Uint8Array.from({ length: 256 }, (_, at) => at).toHex();
const LABELED = { hex: EVERY_BYTE, subject: "orders.é", headers: { note: 'a "b" ü' } };
const SAMPLES: Record<string, Sample[]> = {
  "every byte": [{ hex: EVERY_BYTE }],
  "an empty payload": [{ hex: "" }],
  "a subject and headers": [LABELED],
  "a batch": [{ hex: EVERY_BYTE }, { hex: "" }, { hex: "00" }],
  "a batch with subjects and headers": [LABELED, { ...LABELED, hex: "" }, { hex: "ff" }],
  // It exceeds the transport's record size and flow control windows.
  "a large batch": Array.from({ length: 700 }, (_, at) => ({
    hex: EVERY_BYTE.repeat(16) + at.toString(16).padStart(4, "0"),
  })),
};

const streams = [{ name: "events", shards: 2, durable: true }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };

/** Runs in the page: publishes `samples` to shard 1, and reads them back. */
async function publishAndRead(
  { client, samples, options }: {
    client: felix.FelixClient;
    samples: Sample[];
    options: felix.PublishOptions;
  },
): Promise<Sample[]> {
  const events = client.stream("events");
  const records = samples.map(({ hex, ...rest }) => ({
    payload: Uint8Array.fromHex(hex),
    ...rest,
  }));
  const { payload, ...fields } = records[0]!;
  const { offset } = records.length === 1
    ? await events.publish(payload, { shard: 1, ...fields, ...options })
    : await events.publishBatch(records, { shard: 1, ...options });
  const stored: Sample[] = [];
  for (;;) {
    const page = await events.read({ shard: 1, from: offset! + BigInt(stored.length) });
    if (page.records.length === 0) return stored;
    for (const record of page.records) {
      const { subject } = record;
      const note = record.header("note");
      stored.push({
        hex: record.payload.toHex(),
        ...subject && { subject },
        ...note && { headers: { note } },
      });
    }
  }
}

/** How the raw publish of `samples` begins: its number of byte strings, and the first payload. */
function rawStart(samples: Sample[]): Buffer {
  const first = Buffer.from(samples[0]!.hex, "hex");
  const hasBlocks = samples.some(({ subject }) => subject !== undefined);
  const head = Buffer.alloc(9, RAW_PUBLISH);
  head.writeUInt32BE(samples.length * (hasBlocks ? 2 : 1), 1);
  head.writeUInt32BE(first.length, 5);
  return Buffer.concat([head, first]);
}

testWith("chromium", "a page's JSON publishes carry their records without base64", async () => {
  await using folder = await temporaryFolder();
  const bundle = `'${Deno.execPath()}' task --quiet bundle-browser --outdir '${folder.path}'`;
  await run(REPOSITORY_ROOT.pathname, bundle);
  await using site = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
    const { pathname } = new URL(url);
    if (!pathname.endsWith(".js")) return new Response("");
    const headers = { "content-type": "text/javascript" };
    return new Response(Deno.readFileSync(folder.path + pathname), { headers });
  });
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using browser = await chromium.launch({
    executablePath: locate("chromium")!,
    args: ["--disable-gpu"],
  });
  const page = await browser.newPage();
  const sent: Buffer[] = [];
  page.on("websocket", (socket) => {
    socket.on("framesent", ({ payload }) => sent.push(Buffer.from(payload)));
  });
  await page.goto(`http://localhost:${site.addr.port}`);
  const client = await page.evaluateHandle(async ({ module, ...options }) => {
    const { connect }: typeof felix = await import(module);
    return await connect(options);
  }, {
    module: "/mod.js",
    addresses: `ws://${broker.broker}`,
    tenant: broker.tenant,
    token: broker.token,
  });

  let nextOffset = 0n;
  for (const form of ["shard", "id", "expectedOffset"] as const) {
    for (const [name, samples] of Object.entries(SAMPLES)) {
      const what = `${form}: ${name}`;
      const options = {
        shard: {},
        id: { id: name, dedupeMs: 600_000 },
        expectedOffset: { expectedOffset: nextOffset },
      }[form];
      sent.length = 0;
      assertEquals(
        await page.evaluate(publishAndRead, { client, samples, options }),
        samples,
        what,
      );
      nextOffset += BigInt(samples.length);
      await poll(() => Buffer.concat(sent).includes('"payloads":['), { what });
      assert(Buffer.concat(sent).includes(rawStart(samples)), `${what} was not sent raw`);
    }
  }
});
