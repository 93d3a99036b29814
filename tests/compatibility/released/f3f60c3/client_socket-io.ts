// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/socket-io";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type SocketIoAdapterOptions = Named<now.SocketIoAdapterOptions, { sessions?: any;
  onError?: (error: Error) => void }>;
type ModuleValues = Kept<typeof now, {
  socketIoAdapter: <Adapter extends object>(base: { ClusterAdapterWithHeartbeat: {
    prototype: Adapter } }, stream: any,
    options?: SocketIoAdapterOptions) => Promise<(namespace: object) => Adapter>;
}>;
