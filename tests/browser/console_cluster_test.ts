// Tests the console of a one-machine `felix server` cluster in real Chromium, both served by the
// control plane over TLS and through `felix console`.

import { AdminClient } from "@felix/client/admin";
import { assertEquals } from "@std/assert";
import { testWith } from "../deploy/program.ts";
import { Machines } from "../support/clusters/machines.ts";
import { ServerProcess } from "../support/server_process.ts";
import { ConsoleTab, launchChromium, printedLink } from "./console_tab.ts";

testWith("chromium", "the console shows and manages a cluster", async (test) => {
  await using machines = await Machines.create();
  await machines.init([1]);
  // Use a long expiry, so that a slow test machine cannot make the broker count as down.
  await machines.boot([1], "FELIX_NODE_EXPIRY_TIMEOUT_MS=120000");
  await using browser = await launchChromium();
  await machines.status();
  const { credentials } = machines.admin;
  await using command = new ServerProcess({
    module: "felix.ts",
    args: ["console", "--credentials", credentials],
  });
  await using tab = await ConsoleTab.open(browser, await printedLink(() => command.stdout));
  await tab.sees(/^Connected$/);

  await test.step("felix console reaches the control plane and the broker", async () => {
    await tab.sees("All tenants, on 1 broker.");
    const card = (title: string) => tab.page.locator("section").filter({ hasText: title });
    const notice = "The control plane has fewer than three members";
    await tab.sees(notice, card("Notices"));
    assertEquals(await card("Needs attention").getByText(notice).count(), 0);
    await tab.audit();
    await tab.go("streams");
    await tab.act("Create stream", "felix stream create", { fields: { Name: "orders" } });
    await tab.go("streams/orders/shards");
    await tab.sees("node-1", tab.row("serving"));
    await tab.sees(/^0 B$/, tab.row("serving"));
    await tab.go("cluster/connections");
    await tab.sees("node-1", tab.table("Connections"));
  });

  await test.step("felix console proxies only for its own page, and only to brokers", async () => {
    const status = async (path: string, headers = {}): Promise<number> => {
      const response = await fetch(new URL(path, tab.page.url()), { headers });
      await response.body?.cancel();
      return response.status;
    };
    assertEquals(await status("/v1/nodes"), 401);
    assertEquals(await status("/v1/system/ready", { origin: "https://elsewhere.example" }), 403);
    assertEquals(await status("brokers/localhost:1", { upgrade: "websocket" }), 404);
  });

  await test.step("a credential is created, rotated, used to sign in, and revoked", async () => {
    const { tenant, controlPlanes } = JSON.parse(await Deno.readTextFile(credentials));
    const permission = `stream.subscribe:stream:${tenant}/default/*`;
    const takeSecret = async (): Promise<string> => {
      const text = await tab.page.getByText('"secret": "felix_').innerText();
      await tab.audit();
      await tab.click("Hide");
      await tab.page.getByText("felix_").waitFor({ state: "detached" });
      return text;
    };
    await tab.go("cluster/credentials");
    await tab.act("Create credential", `felix credential create reader --allow '${permission}'`, {
      fields: { Name: "reader", Permissions: `${permission}\n` },
    });
    const first = await takeSecret();
    await tab.sees(permission, tab.row("reader"));
    await tab.act("Rotate", "felix credential rotate reader --grace-seconds 0", {
      within: tab.row("reader"),
      fields: { "Grace period in seconds": "0" },
    });
    const second = await takeSecret();

    await using reader = await ConsoleTab.open(browser, controlPlanes[0]);
    await reader.signIn(first);
    await reader.sees("the credential is not valid");
    await reader.signIn(second);
    await reader.sees("they need the permission node.view");
    await reader.go("streams/orders");
    await reader.sees("No records here");
    await reader.go("cluster");
    await reader.sees("Not allowed");

    // Leave the page meanwhile: an open one may notice the revocation and forget the credential.
    const page = reader.page.url();
    await reader.page.goto("about:blank");
    await tab.act("Revoke", "felix credential delete reader --yes", { within: tab.row("reader") });
    await tab.row("reader").waitFor({ state: "detached" });
    await reader.page.goto(page);
    await reader.sees("the credential is not valid");
  });

  await test.step("permissions are read as by the command, and a new secret stays", async () => {
    await tab.go("cluster/credentials");
    await tab.act("Create credential", "--allow 'stream.read,group.read:*'", {
      fields: { Name: "viewer", Permissions: "stream.read,group.read:*" },
    });
    await tab.sees(/group\.read:stream:\S+\/default\/\*/, tab.row("viewer"));
    await tab.click("Revoke", tab.row("viewer"));
    await tab.sees("its tokens within seconds");
    await tab.click("Close");
    await tab.go("streams");
    await tab.sees("Create stream");
    await tab.sees("Secret of viewer");
    await tab.click("Hide");
  });

  await test.step("policies and roles are added and removed", async () => {
    await tab.go("cluster/permissions");
    await tab.act("Add policy", "felix rbac policy create role:app stream.publish", {
      fields: { Subject: "role:app", Action: "stream.publish" },
    });
    await tab.act("Assign role", "felix rbac grouping create alice role:app", {
      fields: { Principal: "alice ", Role: "role:app" },
    });
    await tab.audit();
    for (const text of ["alice", "role:app"]) {
      await tab.act("Remove", text, { within: tab.row(text) });
      await tab.row(text).waitFor({ state: "detached" });
    }
  });

  await test.step("a broker is drained and activated", async () => {
    await tab.go("cluster/moves");
    await tab.sees("No shard is moving");
    await tab.go("cluster");
    await tab.click("Drain");
    await tab.sees("This is the last live broker");
    await tab.click("Close");
    await tab.act("Drain", "felix node drain node-1");
    await tab.sees("draining", tab.row("node-1"));
    await tab.audit();
    await tab.act("Activate", "felix node activate node-1");
    await tab.sees("live", tab.row("node-1"));
  });

  await test.step("an invalid shard move is refused; a valid one can be cancelled", async () => {
    using admin = new AdminClient({ credentials });
    await admin.placement.pause();
    // A broker that never answers, so that the move lasts until it is cancelled.
    const silent = Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port: 0 });
    using _closing = { [Symbol.dispose]: () => silent.close() };
    const { spec, status } = (await admin.nodes.get("node-1")).node;
    const { tenant, name, secret } = JSON.parse(await Deno.readTextFile(credentials));
    const exchanged = await fetch(
      new URL(`/v1/tenants/${tenant}/token/credential`, tab.page.url()),
      {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ name, secret, audience: "felix-controlplane" }),
      },
    );
    const token: string = (await exchanged.json()).felix_token;
    const registered = await fetch(new URL("/v1/nodes", tab.page.url()), {
      method: "POST",
      headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify({
        node_id: "silent",
        advertise_addr: `127.0.0.1:${(silent.addr as Deno.NetAddr).port}`,
        region: spec.region,
        store_id: "0".repeat(32),
        features: status.features,
      }),
    });
    assertEquals(registered.status, 200, await registered.text());

    await tab.go("cluster/moves");
    const to = (broker: string) => ({ fields: { Name: "orders", "To broker": broker } });
    await tab.sees(
      "nowhere",
      (await tab.attempt("Move shard", "felix shard move", to("nowhere"))).getByRole("alert"),
    );
    await tab.click("Close");
    await tab.act("Move shard", "felix shard move orders/0 silent", to("silent"));
    await tab.sees("silent", tab.row("orders/0"));
    await tab.audit();
    await tab.act("Cancel move", "felix shard cancel orders/0");
    await tab.sees("No shard is moving");
  });
});
