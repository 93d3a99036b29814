// The broker's own token: renewal, manual replacement, and an unbroken chain of refresh tokens.

import { createLog } from "@felix/service";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { ControlPlane } from "./control_plane_client.ts";
import { claimsOf, NodeCredential } from "./node_credential.ts";

/** A token for tenant `t 1` that expires at `exp` seconds. */
function tokenUntil(exp: number, suffix = ""): string {
  const part = (value: object) =>
    new TextEncoder().encode(JSON.stringify(value)).toBase64({ alphabet: "base64url" })
      .replaceAll("=", "");
  return `${part({ alg: "EdDSA" })}.${part({ tid: "t 1", exp, iat: exp - 900, mark: suffix })}.AA`;
}

type Answer = "ok" | "refused" | "away";

/** A fake control plane that redeems refresh tokens `r0`, `r1`, … for tokens valid for 900 s. */
function world(given = tokenUntil(900)) {
  const state = {
    nowMs: 0,
    given: given as string | null,
    file: "r0\n" as string | null,
    answer: "ok" as Answer,
    isDiskFull: false,
    untilMs: 0,
    /** How far the control plane's clock is ahead. */
    skewMs: 0,
  };
  const asked: string[] = [];
  const stopping = new AbortController();
  const counters = {
    refreshes: { ok: 0, rejected: 0, unavailable: 0 },
    rotations: { ok: 0, rejected: 0 },
  };
  const lines: Record<string, string>[] = [];
  const write = (line: string) => void lines.push(JSON.parse(line));
  let next = 0;
  const fetch = (input: URL | RequestInfo, init?: RequestInit): Promise<Response> => {
    const { refresh_token } = JSON.parse(String(init!.body));
    const { authorization } = init!.headers as Record<string, string>;
    asked.push(`${Math.round(state.nowMs / 1000)} ${refresh_token} ${state.answer}`);
    assertEquals(authorization, undefined);
    assertEquals(new URL(String(input)).pathname, "/v1/tenants/t%201/token/refresh");
    if (state.answer === "away") return Promise.reject(new TypeError("away"));
    if (state.answer === "refused" || refresh_token !== `r${next}`) {
      return Promise.resolve(Response.json({ code: "forbidden" }, { status: 403 }));
    }
    const felix_token = tokenUntil((state.nowMs + state.skewMs) / 1000 + 900);
    return Promise.resolve(Response.json({ felix_token, refresh_token: `r${++next}` }));
  };
  const credential = new NodeCredential({
    given() {
      if (state.given === null) throw new Error("no permission");
      return state.given;
    },
    refreshFile: {
      read: () => state.file!,
      write(text) {
        if (state.isDiskFull) return Promise.reject(new Error("no space"));
        state.file = text;
        return Promise.resolve();
      },
    },
    controlPlane: new ControlPlane({ urls: ["http://cp"], token: null, fetch }),
    counters,
    log: createLog({ component: "broker", filter: "warn", format: "json", write }),
    nowMs: () => state.nowMs,
    sleep(ms) {
      state.nowMs += ms;
      if (state.nowMs >= state.untilMs) stopping.abort();
      return Promise.resolve();
    },
  });
  const runUntil = (seconds: number) => {
    state.untilMs = seconds * 1000;
    return credential.run(stopping.signal);
  };
  return { state, asked, lines, counters, credential, runUntil };
}

Deno.test("credential: each token is renewed after two thirds of its lifetime", async () => {
  const { state, asked, counters, credential, runUntil } = world();
  assertEquals(credential.token(), state.given);
  assertEquals(credential.expiresInSeconds(), 900);
  await runUntil(1300);
  assertEquals(asked, ["600 r0 ok", "1200 r1 ok"]);
  assertEquals(state.file, "r2\n");
  assertEquals(claimsOf(credential.token()).expiresMs, 2_100_000);
  assertEquals(counters.refreshes, { ok: 2, rejected: 0, unavailable: 0 });
});

Deno.test("credential: renewal backs off while the control plane is unreachable", async () => {
  const { state, asked, counters, runUntil } = world();
  state.answer = "away";
  await runUntil(780);
  assertEquals(asked.map((line) => parseInt(line)), [600, 601, 603, 607, 615, 631, 663, 723]);
  assertEquals(counters.refreshes.unavailable, 8);
});

Deno.test("credential: a rejected refresh token is not sent again", async () => {
  const { state, asked, credential } = world(tokenUntil(0));
  state.answer = "refused";
  assertEquals(await credential.renewIfDue(), false);
  state.answer = "ok";
  assertEquals(await credential.renewIfDue(), false);
  assertEquals(asked, ["0 r0 refused"]);
  state.file = " r0 \n\n";
  assertEquals(await credential.renewIfDue(), false, "white space makes no other token");
  state.file = "r1";
  state.answer = "refused";
  assertEquals(await credential.renewIfDue(), false);
  assertEquals(asked.length, 2);
});

Deno.test("credential: a refused renewal logs an error with the remedy", async () => {
  const { state, lines, credential } = world(tokenUntil(0));
  for (const answer of ["away", "refused"] as const) {
    state.answer = answer;
    await credential.renewIfDue();
  }
  const [away, refused] = lines;
  assertEquals([away!.level, away!.hint], ["warn", undefined]);
  assertEquals([refused!.level, refused!.code], ["error", "refresh_refused"]);
  assertStringIncludes(refused!.hint!, "felix token exchange ID-TOKEN --save FILE");
});

Deno.test("credential: a renewed token is used only after it is stored", async () => {
  const { state, asked, credential } = world(tokenUntil(0));
  state.isDiskFull = true;
  assertEquals(await credential.renewIfDue(), false);
  assertEquals(await credential.renewIfDue(), false);
  assertEquals(credential.token(), state.given);
  state.isDiskFull = false;
  assertEquals(await credential.renewIfDue(), true);
  assertEquals(asked, ["0 r0 ok"], "the spent token was not shown again");
  assertEquals([state.file, credential.expiresInSeconds()], ["r1\n", 900]);
});

Deno.test("credential: a newly supplied token is adopted, unless it has expired", () => {
  const { state, counters, credential } = world(tokenUntil(5));
  const [first, second] = [state.given!, tokenUntil(0)];
  assertEquals(credential.token(), first);
  state.given = second;
  assertEquals(credential.token(), first);
  state.given = tokenUntil(99);
  assertEquals(credential.token(), state.given);
  for (const unusable of [null, "", "garbage"]) {
    const held = credential.token();
    state.given = unusable;
    assertEquals(credential.token(), held);
  }
  assertEquals(counters.rotations, { ok: 1, rejected: 3 });
});

Deno.test("credential: the renewal schedule is unaffected by an hour of clock skew", async () => {
  const { state, asked, runUntil } = world();
  state.skewMs = -3_600_000;
  await runUntil(1300);
  assertEquals(asked, ["600 r0 ok", "1200 r1 ok"]);
});

Deno.test("credential: a token without expiry needs no renewal", async () => {
  const { asked, credential, runUntil } = world("opaque");
  await runUntil(100_000);
  assertEquals([asked, credential.expiresInSeconds()], [[], -1]);
});
