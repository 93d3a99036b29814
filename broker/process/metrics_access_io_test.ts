// Which brokers ask scrapers for a token, and what a scraper gets when its login cannot be checked.

import { assert, assertEquals } from "@std/assert";
import { AuthRefused } from "../auth/grants.ts";
import { grantsFrom } from "../auth/permissions.ts";
import { loadConfig, type LoadedConfig } from "../config/load.ts";
import { type Logins, MetricsAccess, metricsNeedToken } from "./metrics_access.ts";

const PERMISSIONS = ["node.view:cluster:*"];
const CLAIMS = btoa(JSON.stringify({ tid: "t1", perms: PERMISSIONS })).replaceAll("=", "");
const TOKEN = `e30.${CLAIMS}.c2ln`;
const basic = (name: string) => `Basic ${btoa(`${name}:felix_${"0".repeat(64)}`)}`;

const admit: Logins["verify"] = (tenant) => {
  const claims = { tenant, subject: "s", expiresAtSeconds: Infinity, permissions: PERMISSIONS };
  return Promise.resolve(grantsFrom(claims).grants);
};

function accessWith(verify: Logins["verify"], fetch?: () => Promise<Response>): MetricsAccess {
  const access = new MetricsAccess();
  access.logins = { verify, controlPlane: fetch ? { urls: ["http://127.0.0.1"], fetch } : null };
  return access;
}

Deno.test("metrics need a token if a listener for clients or scrapers is beyond loopback", () => {
  const needs = (changes: Record<string, string>) => {
    const env = {
      FELIX_JWKS_FILE: "/jwks.json",
      FELIX_DURABLE_STORAGE_DIR: "/data",
      FELIX_QUIC_BIND: "127.0.0.1:1",
      FELIX_BROKER_METRICS_BIND: "[::1]:2",
      ...changes,
    };
    const { settings } = loadConfig({ args: [], env, readFile: () => null }) as LoadedConfig;
    return metricsNeedToken(settings);
  };
  assertEquals(needs({}), false);
  assert(needs({ FELIX_METRICS_TOKEN_ON_LOOPBACK: "true" }));
  for (const name of ["QUIC_BIND", "QUIC_ALPN_BIND", "BROKER_METRICS_BIND", "KAFKA_LISTEN"]) {
    for (const address of ["0.0.0.0:3", "[::]:3", "192.0.2.1:3"]) {
      assert(needs({ [`FELIX_${name}`]: address }), `${name} ${address}`);
    }
  }
});

Deno.test("a scraper learns that its token has expired, but not which tenants exist", async () => {
  const why = (reason: AuthRefused["reason"]) =>
    accessWith(() => Promise.reject(new AuthRefused(reason, ""))).whyWithheld(`Bearer ${TOKEN}`);
  assertEquals(await accessWith(admit).whyWithheld(`Bearer ${TOKEN}`), null);
  assertEquals(await why("expired"), "expired");
  assertEquals([await why("unknown_tenant"), await why("bad_signature")], ["refused", "refused"]);
  assertEquals(await new MetricsAccess().whyWithheld(`Bearer ${TOKEN}`), "unavailable");
});

Deno.test("a silent control plane stalls no scrape, and gets only a few logins", async () => {
  const outage = Promise.withResolvers<void>();
  let isSilent = false;
  let unanswered = 0;
  const access = accessWith(admit, async () => {
    if (isSilent) {
      unanswered++;
      await outage.promise;
    }
    return Response.json({ felix_token: TOKEN });
  });
  assertEquals(await access.whyWithheld(basic("known")), null);
  isSilent = true;
  const others = Array.from({ length: 40 }, (_, at) => basic(`other-${at}`));
  const answers = Promise.all(others.map((each) => access.whyWithheld(each)));
  assertEquals(await access.whyWithheld(basic("known")), null);
  assertEquals([...new Set(await answers)], ["unavailable"]);
  assertEquals(unanswered, 16);
  outage.resolve();
  for (const each of others.slice(0, 16)) assertEquals(await access.whyWithheld(each), null);
});
