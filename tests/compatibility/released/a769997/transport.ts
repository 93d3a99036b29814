// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type CertificateRequest = Named<now.CertificateRequest, { names: readonly string[];
  validFrom?: Date; validUntil?: Date }>;
export type KeyedCertificate = Named<now.KeyedCertificate, { cert: string; key: string }>;
export type DevelopmentCertificates = Named<now.DevelopmentCertificates, { caFile: string;
  certFile: string; keyFile: string; ca: string; cert: string; key: string }>;
export type ReceiveStream = Named<now.ReceiveStream, {
  read: (into: Uint8Array<ArrayBuffer>) => Promise<Uint8Array<ArrayBuffer> | null>;
  cancel: () => void }>;
export type SendStream = Named<now.SendStream, { write: (bytes: Uint8Array) => Promise<void>;
  finish: () => Promise<void>; reset: (applicationCode: number) => void }>;
export type ByteStream = Named<now.ByteStream, ReceiveStream & SendStream & object>;
export type CloseInfo = Named<now.CloseInfo, { by: "local" | "peer" | "lost";
  applicationCode: number; reason: string }>;
export type Connection = Named<now.Connection, { remoteAddress: string;
  peerCertificate: Uint8Array | null; closed: Promise<CloseInfo>;
  openBidirectional: () => Promise<ByteStream>; openUnidirectional: () => Promise<SendStream>;
  acceptBidirectional: () => Promise<ByteStream | null>;
  acceptUnidirectional: () => Promise<ReceiveStream | null>;
  close: (applicationCode?: number, reason?: string) => void }>;
export type IncomingConnection = Named<now.IncomingConnection, { accept: () => Promise<Connection>;
  refuse: () => void }>;
export type Listener = Named<now.Listener, { address: string; port: number;
  accept: () => Promise<IncomingConnection | null>; stopAccepting: () => void;
  close: (applicationCode?: number, reason?: string) => Promise<void> }>;
export type CommonOptions = Named<now.CommonOptions, { alpn?: readonly string[];
  keepAliveMs?: number; idleTimeoutMs?: number; maxBidirectionalStreams?: number;
  maxUnidirectionalStreams?: number; connectionWindowBytes?: number; streamWindowBytes?: number }>;
export type ListenOptions = Named<now.ListenOptions, CommonOptions & { hostname: string;
  port: number; cert: string; key: string; clientCa?: string }>;
export type ConnectOptions = Named<now.ConnectOptions, CommonOptions & { hostname: string;
  port: number; serverName?: string; caCerts?: readonly string[];
  clientCertificate?: { cert: string; key: string }; handshakeTimeoutMs?: number;
  signal?: AbortSignal }>;
export type Transport = Named<now.Transport, { name: "native" | "quiche"; canReset: boolean;
  canVerifyClients: boolean; listen: (options: ListenOptions) => Promise<Listener>;
  connect: (options: ConnectOptions) => Promise<Connection> }>;
export type TransportErrorCode = Grown<now.TransportErrorCode,
  "bad_certificate" | "bind_failed" | "connection_closed" | "connection_lost" | "dial_failed" |
  "handshake_failed" | "stream_closed" | "stream_reset" | "stream_stopped" | "timeout" |
  "unsupported">;
export type TransportError = Kept<now.TransportError, Error & { name: string;
  code: TransportErrorCode; applicationCode: number }>;
export type Values = Kept<typeof now, { nativeTransport: Transport; quicheTransport: Transport;
  createCertificateAuthority: (commonName: string) => Promise<KeyedCertificate>;
  issueCertificate: (authority: KeyedCertificate,
  request: CertificateRequest) => Promise<KeyedCertificate>;
  ensureDevelopmentCertificates: (directory: string,
  names?: readonly string[]) => Promise<DevelopmentCertificates>;
  TransportError: (new (code: TransportErrorCode, message: string, applicationCode?: number,
  options?: ErrorOptions) => any) & object; }>;
export type OwnTransport = Kept<Transport, now.Transport>;
