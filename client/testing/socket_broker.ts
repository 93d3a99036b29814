// A scripted broker on a real QUIC socket, in real time, for tests of TLS, of files, and of code
// that chooses its own transport.

import { nativeTransport } from "@felix/transport";
import { testCertificates } from "../../tests/support/certificates.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";

/** Starts a broker on a free UDP port. */
export async function socketBroker(alpn: string[] = []): Promise<ScriptedBroker> {
  const tls = { ...await testCertificates(), alpn };
  return await ScriptedBroker.start({}, { socket: { transport: nativeTransport, ...tls } });
}
