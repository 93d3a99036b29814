// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { CertificateRequest, CommonOptions, Connection, DevelopmentCertificates,
  IncomingConnection, KeyedCertificate, ListenOptions, TransportError,
  TransportErrorCode } from "../a769997/transport.ts";

export type CertificateMaker = Named<now.CertificateMaker, {
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: readonly string[]) => Promise<DevelopmentCertificates> }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>;
  renewCertificate: (cert: string, key: string) => void; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type ConnectOptions = Named<now.ConnectOptions, CommonOptions & { hostname: string;
  port: number; localHostname?: string; serverName?: string; caCerts?: readonly string[];
  clientCertificate?: { cert: string; key: string }; handshakeTimeoutMs?: number;
  signal?: AbortSignal }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche"; canReset: boolean;
  canVerifyClients: boolean; listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type Values = Kept<typeof now, { nativeTransport: Transport;
  createCertificateAuthority: (CertificateMaker)["createCertificateAuthority"];
  ensureDevelopmentCertificates: (CertificateMaker)["ensureDevelopmentCertificates"];
  issueCertificate: (CertificateMaker)["issueCertificate"]; quicheTransport: Transport;
  TransportError: (new (code: TransportErrorCode, message: string, applicationCode?: number,
  options?: ErrorOptions) => any) & object; }>;
export type OwnTransport = Kept<Transport, now.Transport>;
