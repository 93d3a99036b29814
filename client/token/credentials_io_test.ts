// Tokens follow the secret in a credentials file, and a refused one is replaced within the call.

import { assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { AdminError } from "../admin/http/admin_error.ts";
import { Rest } from "../admin/http/rest.ts";
import { credentialsText, credentialTokens } from "./credentials.ts";

const URLS = ["http://127.0.0.1:1"];

/** A credentials file, and tokens that equal the last character of its secret. */
async function rotatable() {
  const folder = await temporaryFolder();
  const path = `${folder.path}/shop.json`;
  const rotate = (digit: string, controlPlanes = URLS) => {
    const names = { name: "shop", tenant: "t1", controlPlanes, brokers: [] };
    Deno.writeTextFileSync(
      path,
      credentialsText({ ...names, secret: `felix_${digit.repeat(64)}` }),
    );
  };
  rotate("a");
  const tokens = credentialTokens(path, "felix-controlplane", (_, init) => {
    const felix_token = JSON.parse(init!.body as string).secret.at(-1);
    return Promise.resolve(Response.json({ felix_token }));
  });
  return { rotate, tokens, [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose]() };
}

Deno.test("credentials: a new secret in the file replaces an unexpired token", async () => {
  await using file = await rotatable();
  assertEquals(await file.tokens.token(), "a");
  file.rotate("b");
  await poll(async () => await file.tokens.token() === "b");
});

Deno.test("credentials: a write with a revoked token is sent again with a new one", async () => {
  await using file = await rotatable();
  const sent: string[] = [];
  const rest = new Rest({
    ...{ urls: URLS, token: file.tokens, tenant: "t1", timeoutMs: 10_000, retries: 0 },
    pause: () => Promise.resolve(),
    fetch(_, init) {
      if (init!.method === "GET") return Promise.resolve(Response.json({}));
      const token = new Headers(init!.headers).get("authorization")!.at(-1)!;
      if (sent.push(token) === 2) file.rotate("b");
      const status = token === "b" ? 200 : 401;
      return Promise.resolve(Response.json({ code: "unauthorized", message: "no" }, { status }));
    },
  });
  await assertRejects(() => rest.change("POST", "/v1/x"), AdminError);
  await rest.change("POST", "/v1/x");
  assertEquals(sent, ["a", "a", "b"]);
});

Deno.test("credentials: requests follow the file's URLs, unless given others", async () => {
  await using file = await rotatable();
  const moved = "http://127.0.0.1:2";
  file.rotate("b", [moved]);
  const restAt = (urls: string[]) =>
    new Rest({
      ...{ urls, token: file.tokens, tenant: "t1", timeoutMs: 10_000, retries: 0 },
      pause: () => Promise.resolve(),
      fetch: (url) =>
        Promise.resolve(Response.json({}, { status: `${url}`.startsWith(moved) ? 200 : 503 })),
    });
  assertEquals(await restAt(URLS).change("POST", "/v1/streams"), {});
  await assertRejects(() => restAt(["http://127.0.0.1:3"]).get("/v1/streams"), AdminError);
});
