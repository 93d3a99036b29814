// Runs the mail jobs. It stops in the first phase of a shutdown, so that running handlers can still
// use the other providers.

import type { GroupWorker, HandlerJob } from "@felix/client";
import { Inject, Injectable, Logger } from "@nestjs/common";
import type { OnApplicationBootstrap, OnModuleDestroy } from "@nestjs/common";
import { setTimeout } from "node:timers/promises";
import { type Mail, MAIL_QUEUE, type MailQueue } from "./mail.queue.js";

@Injectable()
export class MailWorker implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger = new Logger(MailWorker.name);
  private worker?: GroupWorker;

  constructor(@Inject(MAIL_QUEUE) private readonly queue: MailQueue) {}

  onApplicationBootstrap(): void {
    // Keep `drainMs` below the time after which your platform kills the process.
    this.worker = this.queue.work((job) => this.send(job), { concurrency: 8, drainMs: 20_000 });
  }

  /** Takes no more jobs, and waits for the running ones. */
  async onModuleDestroy(): Promise<void> {
    await this.worker?.stop();
  }

  private async send({ data, signal }: HandlerJob<Mail>): Promise<string> {
    this.logger.log(`sending to ${data.to}`);
    await setTimeout(1000, null, { signal }); // Call your mail service here.
    return `sent to ${data.to}`;
  }
}
