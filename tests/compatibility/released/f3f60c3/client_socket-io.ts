// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/socket-io";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type SocketIoAdapterOptions = Named<now.SocketIoAdapterOptions, {
  onError?: (error: Error) => void; sessions?: import("@felix/client").CacheHandle }>;
export type AcceptsSocketIoAdapterOptions = Kept<SocketIoAdapterOptions,
  now.SocketIoAdapterOptions>;
type ModuleValues = Kept<typeof now, {
  socketIoAdapter: <Adapter extends object>(base: { ClusterAdapterWithHeartbeat: {
    prototype: Adapter } }, stream: import("@felix/client").StreamHandle,
    options?: SocketIoAdapterOptions) => Promise<(namespace: object) => Adapter>;
}>;
