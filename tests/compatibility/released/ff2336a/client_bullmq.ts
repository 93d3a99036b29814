// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/bullmq";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { BullmqFactory, BullmqOptions } from "../9c3673e/client_bullmq.ts";

type ModuleValues = Kept<typeof now, {
  bullmqBackend: (client: (() => Promise<{ close: (options?: {
    drainMs?: number }) => Promise<void>;
    queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
    options: import("@felix/client").QueueOptions<Data> & {
    schema: import("@felix/client").SchemaInput<Input> }) =>
    import("@felix/client").QueueHandle<Data, Result, Data | Input>) & (<Data = unknown,
    Result = unknown>(name: string,
    options?: import("@felix/client").QueueOptions<Data>) =>
    import("@felix/client").QueueHandle<Data, Result, Data>) }>) | PromiseLike<{
    queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
    options: import("@felix/client").QueueOptions<Data> & {
    schema: import("@felix/client").SchemaInput<Input> }) =>
    import("@felix/client").QueueHandle<Data, Result, Data | Input>) & (<Data = unknown,
    Result = unknown>(name: string,
    options?: import("@felix/client").QueueOptions<Data>) =>
    import("@felix/client").QueueHandle<Data, Result, Data>) }> | {
    queue: (<Data = unknown, Result = unknown, Input = Data>(name: string,
    options: import("@felix/client").QueueOptions<Data> & {
    schema: import("@felix/client").SchemaInput<Input> }) =>
    import("@felix/client").QueueHandle<Data, Result, Data | Input>) & (<Data = unknown,
    Result = unknown>(name: string,
    options?: import("@felix/client").QueueOptions<Data>) =>
    import("@felix/client").QueueHandle<Data, Result, Data>) },
    options?: BullmqOptions) => BullmqFactory;
}>;
