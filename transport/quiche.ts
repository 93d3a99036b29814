/**
 * The QUIC engine built on quiche: it supports client certificates, window sizes and resets.
 * @module
 */
import "./quiche/packages.ts";

export { quicheTransport } from "./quiche/quiche_transport.ts";
