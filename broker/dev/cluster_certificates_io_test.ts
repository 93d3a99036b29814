// Brokers of a development cluster trust each other by their ids, and by nothing else.

import { assertEquals } from "@std/assert";
import { nativeTransport } from "@felix/transport";
import { readPeerFiles } from "../process/certificates.ts";
import { certifyBrokers } from "./cluster_certificates.ts";

const directory = Deno.makeTempDirSync();
Deno.test.afterAll(() => Deno.removeSync(directory, { recursive: true }));

async function identityOf(node: string) {
  const settings = (await certifyBrokers(directory, ["broker-1", "broker-2"])).get(node)!;
  const [cert, key, ca] = ["CERT", "KEY", "CA"].map((what) =>
    settings[`FELIX_INTERNAL_TLS_${what}`]!
  );
  assertEquals(Deno.statSync(key!).mode! & 0o777, 0o600);
  return readPeerFiles(node, { cert: cert!, key: key!, ca: ca! });
}

Deno.test("each broker has a certificate for its own id, reused across runs", async () => {
  const first = await identityOf("broker-1");
  const second = await identityOf("broker-2");
  assertEquals(await identityOf("broker-2"), second);
  const { cert, key } = second;
  const bound = { hostname: "127.0.0.1", port: 0, cert, key, alpn: ["x"] };
  const listener = await nativeTransport.listen(bound);
  const { port } = listener;
  const dial = (serverName: string) => {
    const options = { hostname: "127.0.0.1", port, serverName, caCerts: [first.ca], alpn: ["x"] };
    return nativeTransport.connect(options);
  };
  const meet = (serverName: string) =>
    Promise.allSettled([
      dial(serverName),
      listener.accept().then((incoming) => incoming!.accept()),
    ]);
  const [known, accepted] = await meet("broker-2");
  const [stranger] = await meet("broker-1");
  assertEquals([known.status, stranger.status], ["fulfilled", "rejected"]);
  for (const end of [known, accepted]) if (end.status === "fulfilled") await end.value.close();
  await listener.close();
});
