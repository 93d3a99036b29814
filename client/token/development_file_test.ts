// A development file is used only for addresses on this machine.

import { assertEquals, assertThrows } from "@std/assert";
import { ambientAdminOptions } from "../admin/ambient_options.ts";
import { developmentOptions } from "../connect_from_environment.ts";
import { parseDevelopment } from "./development_file.ts";
import { InvalidArgumentError } from "../errors/classes.ts";

function parsed(broker: string, url: string) {
  const names = { tenant: "t1", namespace: "default", tokenFile: "token", caFile: "ca.pem" };
  const admin = { controlplanes: [url], operatorTokenFile: "operator.token" };
  return parseDevelopment(JSON.stringify({ broker, ...names, ...admin }));
}

Deno.test("addresses of other machines in a development file are ignored", () => {
  const [here, away] = ["http://127.0.0.1:1", "http://example.invalid"];
  assertEquals(developmentOptions(parsed("127.0.0.1:1", here)).controlPlane?.url, [here]);
  assertEquals(developmentOptions(parsed("127.0.0.1:1", away)).controlPlane, undefined);
  assertEquals(developmentOptions(parsed("example.invalid:1", here)), {});
  assertThrows(() => parseDevelopment("{"), InvalidArgumentError, "start it again");
});

Deno.test("an admin client without options reads the environment first", () => {
  assertEquals(ambientAdminOptions({ FELIX_CREDENTIALS_FILE: "a" }), { credentials: "a" });
  assertEquals(
    ambientAdminOptions({ FELIX_CONTROLPLANE_URL: "http://[::1]:1", FELIX_AUTH_TOKEN: "t" }),
    { url: ["http://[::1]:1"], token: "t" },
  );
  assertThrows(() => ambientAdminOptions({ FELIX_BROKERS: "[::1]:1" }), InvalidArgumentError);
});
