// Client certificates (`ListenOptions.clientCa`): those from the right CA are accepted, all others
// fail on both sides, and a listener without the option requests none.

import { X509Certificate } from "node:crypto";
import { Buffer } from "node:buffer";
import { assert, assertEquals } from "@std/assert";
import { quicheTransport, tcpTransport, webSocketTransport } from "./mod.ts";
import type { ConnectOptions, Transport } from "./mod.ts";
import { certificates } from "./testing/certificates.ts";
import {
  bytesOf,
  connect,
  eachEngine,
  failureOf,
  listen,
  readExactly,
  textOf,
  withPair,
} from "./testing/pair.ts";

function mutual(name: string, fn: (transport: Transport) => Promise<void>): void {
  eachEngine(`client certificates: ${name}`, fn, [
    quicheTransport,
    tcpTransport,
    webSocketTransport,
  ]);
}

const clientCa = certificates.authority.cert;

async function assertRefused(
  transport: Transport,
  options: Partial<ConnectOptions>,
): Promise<void> {
  const listener = await listen(transport, { clientCa });
  const accepting = listener.accept().then((incoming) => failureOf(incoming!.accept()));
  const dialling = await failureOf(connect(transport, listener.port, options));
  assertEquals(dialling.code, "handshake_failed");
  assertEquals((await accepting).code, "handshake_failed");
  await listener.close();
}

mutual(
  "one from the right CA is accepted and exposed",
  (transport) =>
    withPair(transport, async ({ client, server }) => {
      const der = server.peerCertificate;
      assert(der !== null);
      assertEquals(new X509Certificate(Buffer.from(der)).checkHost("broker-a"), "broker-a");
      const shown = client.peerCertificate;
      assert(shown !== null);
      assertEquals(new X509Certificate(Buffer.from(shown)).checkHost("localhost"), "localhost");
      const near = await client.openUnidirectional();
      await near.write(bytesOf("inside"));
      assertEquals(textOf(await readExactly((await server.acceptUnidirectional())!, 6)), "inside");
    }, { server: { clientCa }, client: { clientCertificate: certificates.client } }),
);

mutual(
  "one from another CA is refused",
  (transport) => assertRefused(transport, { clientCertificate: certificates.stranger }),
);

mutual("a client without one is refused", (transport) => assertRefused(transport, {}));

mutual(
  "an expired one is refused",
  (transport) => assertRefused(transport, { clientCertificate: certificates.expired }),
);

mutual(
  "a listener without a client CA sees none",
  (transport) =>
    withPair(transport, ({ server }) => {
      assertEquals(server.peerCertificate, null);
      return Promise.resolve();
    }, { client: { clientCertificate: certificates.client } }),
);

mutual("a key of another certificate is refused before dialling", async (transport) => {
  const clientCertificate = { cert: certificates.client.cert, key: certificates.server.key };
  const failure = await failureOf(connect(transport, 9, { clientCertificate }));
  assertEquals(failure.code, "bad_certificate");
  const listening = await failureOf(listen(transport, { clientCa: "no certificate" }));
  assertEquals(listening.code, "bad_certificate");
});

eachEngine(
  "a cipher suite allow-list is enforced, or rejected if unsupported",
  async (engine) => {
    // Allow only ChaCha20. Deno's client negotiates AES-256, so it must be refused.
    const options = { cipherSuites: ["TLS_CHACHA20_POLY1305_SHA256"] };
    if (!engine.canCheckCipherSuites) {
      return assertEquals((await failureOf(listen(engine, options))).code, "unsupported");
    }
    const listener = await listen(engine, options);
    const accepting = listener.accept().then((incoming) => failureOf(incoming!.accept()));
    await failureOf(connect(engine, listener.port));
    assert((await accepting).message.includes("TLS_AES_256_GCM_SHA384 is not allowed"));
    await listener.close();
  },
);
