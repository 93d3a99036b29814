// The transport of a caller's client: in-process to the local broker, and to the others over TCP
// connections that all callers share (spec/http.md §1).

import type { Sharing } from "@felix/client/internal";
import { tcpTransport, type Transport } from "@felix/transport";
import { X509Certificate } from "node:crypto";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import type { GatewayOptions } from "./options.ts";

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Creates the transport for one HTTP caller's client. `clientAddress` is the caller's IP address,
 * which the local broker uses for its limits and logs.
 */
export function clusterTransport(
  options: GatewayOptions,
  sharing: Sharing,
  clientAddress: string,
): Transport {
  const colon = options.address.lastIndexOf(":");
  const host = options.address.slice(0, colon).replace(/^\[|\]$/g, "").toLowerCase();
  const port = Number(options.address.slice(colon + 1));
  return {
    ...tcpTransport,
    connect({ signal: abandoned, ...dial }) {
      if (dial.hostname.toLowerCase() === host && dial.port === port) {
        return Promise.resolve(options.connectLocally(clientAddress));
      }
      const connect = (signal: AbortSignal) => {
        const own = options.certificate();
        return tcpTransport.connect({
          ...dial,
          signal,
          // What a slow HTTP reader has not taken is held by this broker, so windows stay small.
          maxStreamWindowBytes: 0,
          serverName: sharedName(own.cert, host) ?? dial.hostname,
          caCerts: [...own.cert.match(PEM) ?? [], ...options.caCerts()],
          ...options.needsClientCertificate && { clientCertificate: own },
        });
      };
      return sharing.lease(`${dial.hostname}:${dial.port}`, connect, abandoned);
    },
  };
}

/**
 * The TLS server name to expect from other brokers if this broker's certificate does not cover its
 * advertised host; otherwise `undefined`.
 */
function sharedName(cert: string, host: string): string | undefined {
  const subjectaltname = new X509Certificate(cert).subjectAltName;
  const names = { subject: {}, subjectaltname } as PeerCertificate;
  if (checkServerIdentity(host, names) === undefined) return undefined;
  return /DNS:([^,]+)/.exec(subjectaltname ?? "")?.[1]?.replace("*", "any");
}
