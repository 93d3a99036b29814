// How a caller's client reaches brokers: this one within the process, the others over TCP at their
// client addresses (spec/http.md §1).

import { tcpTransport, type Transport } from "@felix/transport";
import { X509Certificate } from "node:crypto";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import type { GatewayOptions } from "./options.ts";

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** The transport of one caller, whose address this broker's limits and log then see. */
export function clusterTransport(options: GatewayOptions, clientAddress: string): Transport {
  const colon = options.address.lastIndexOf(":");
  const host = options.address.slice(0, colon).replace(/^\[|\]$/g, "").toLowerCase();
  const port = Number(options.address.slice(colon + 1));
  return {
    ...tcpTransport,
    connect(dial) {
      if (dial.hostname.toLowerCase() === host && dial.port === port) {
        return Promise.resolve(options.connectLocally(clientAddress));
      }
      const own = options.certificate();
      return tcpTransport.connect({
        ...dial,
        serverName: sharedName(own.cert, host) ?? dial.hostname,
        caCerts: [...own.cert.match(PEM) ?? [], ...options.caCerts()],
        ...options.needsClientCertificate && { clientCertificate: own },
      });
    },
  };
}

/** If a broker's certificate is not for its advertised host, the name that clients must expect. */
function sharedName(cert: string, host: string): string | undefined {
  const subjectaltname = new X509Certificate(cert).subjectAltName;
  const names = { subject: {}, subjectaltname } as PeerCertificate;
  if (checkServerIdentity(host, names) === undefined) return undefined;
  return /DNS:([^,]+)/.exec(subjectaltname ?? "")?.[1]?.replace("*", "any");
}
