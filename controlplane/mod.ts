// The control plane's public entry point.

export type * from "./model/records.ts";
