// How a command finds its broker, for each source of settings.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { connectionOptions } from "./connection.ts";
import { FlagValues } from "./flags.ts";

const DEVELOPMENT = JSON.stringify({
  broker: "127.0.0.1:5000",
  tenant: "t1",
  namespace: "default",
  tokenFile: "/state/token",
  caFile: "/state/ca.pem",
});

function options(
  flags: Record<string, string>,
  environment: Record<string, string>,
  development: string | null = DEVELOPMENT,
  context = new FlagValues(new Map()),
) {
  const values = new FlagValues(new Map(Object.entries(flags)));
  return connectionOptions(values, environment, { development, context });
}

Deno.test("flags override the environment, which overrides the dev broker", () => {
  const { addresses, tenant, tls } = options({}, {});
  assertEquals([addresses, tenant, tls], ["127.0.0.1:5000", "t1", { caFile: "/state/ca.pem" }]);
  const environment = { FELIX_AUTH_TENANT: "t2", FELIX_NAMESPACE: "n2", FELIX_CA_FILE: "ca2" };
  const mixed = options({ namespace: "n3", token: "secret", alpn: "" }, environment);
  assertEquals([mixed.addresses, mixed.tenant, mixed.namespace], ["127.0.0.1:5000", "t2", "n3"]);
  assertEquals([mixed.token, mixed.tls], ["secret", { caFile: "ca2", offerAlpn: true }]);
});

Deno.test("a remote broker inherits no settings from the development broker", () => {
  const elsewhere = { FELIX_BROKERS: "broker.example:5000", FELIX_AUTH_TENANT: "t2" };
  assertThrows(() => options({}, elsewhere), InvalidArgumentError, "no token");
  assertEquals(options({ token: "secret" }, elsewhere).tls, {});
  const disguised = DEVELOPMENT.replace("127.0.0.1", "127.example");
  assertThrows(() => options({ token: "secret" }, {}, disguised), InvalidArgumentError);
  assertEquals(options({ brokers: "localhost:7" }, {}).tls, { caFile: "/state/ca.pem" });
});

Deno.test("the CLI uses its current saved context if there is no development broker", () => {
  const context = new FlagValues(new Map([["brokers", "shop"], ["tenant", "t3"], ["token", "x"]]));
  assertEquals(options({}, {}, DEVELOPMENT, context).tenant, "t1");
  const { addresses, tenant } = options({ tenant: "t4" }, {}, null, context);
  assertEquals([addresses, tenant], ["shop", "t4"]);
  assertEquals(options({ brokers: "elsewhere" }, {}, DEVELOPMENT, context).tenant, "t3");
});

Deno.test("the error for a missing connection setting names that setting", () => {
  assertThrows(() => options({}, {}, null), InvalidArgumentError, "--brokers");
  assertThrows(() => options({}, {}, "{}"), InvalidArgumentError, "felix dev");
});
