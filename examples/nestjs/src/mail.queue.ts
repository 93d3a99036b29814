// The mail queue as a provider, for the controller that adds jobs and the worker that runs them.

import type { FelixClient, QueueHandle } from "@felix/client";
import type { Provider } from "@nestjs/common";
import { FELIX } from "./felix.module.js";

export interface Mail {
  readonly to: string;
}

export type MailQueue = QueueHandle<Mail, string>;

export const MAIL_QUEUE = Symbol("MailQueue");

export const mailQueue: Provider<MailQueue> = {
  provide: MAIL_QUEUE,
  inject: [FELIX],
  useFactory: (client: FelixClient) =>
    client.queue<Mail, string>("mail", { create: { retentionMs: 86_400_000 } }),
};
