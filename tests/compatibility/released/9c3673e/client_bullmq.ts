// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/bullmq";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type BullmqOptions = Named<now.BullmqOptions, { create?: { deadRetentionMs?: number;
  retentionMs: number }; priorities?: ReadonlyArray<string> | {
  [key: string]: ReadonlyArray<number> }; timeoutMs?: number }>;
export type AcceptsBullmqOptions = Kept<BullmqOptions, now.BullmqOptions>;
export type BullmqFactory = Named<now.BullmqFactory, <QueueBackend>(name: string, opts: object,
  role?: { blocking?: boolean; withBlockingConnection?: boolean }) => QueueBackend>;
type ModuleValues = Kept<typeof now, {
  bullmqBackend: (client: { queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
    options: import("@felix/client").QueueOptions<Data> & {
    schema: import("@felix/client").SchemaInput<Input> }) =>
    import("@felix/client").QueueHandle<Data, Result, Data | Input>) & (<Data = unknown,
    Result = unknown>(name: string,
    options?: import("@felix/client").QueueOptions<Data>) =>
    import("@felix/client").QueueHandle<Data, Result, Data>) },
    options?: BullmqOptions) => BullmqFactory;
}>;
