// A NestJS application that adds jobs over HTTP and runs them. See the README beside this folder.

import { Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import process from "node:process";
import { FelixModule } from "./felix.module.js";
import { MailController } from "./mail.controller.js";
import { mailQueue } from "./mail.queue.js";
import { MailWorker } from "./mail.worker.js";

@Module({
  imports: [FelixModule],
  controllers: [MailController],
  providers: [mailQueue, MailWorker],
})
class AppModule {}

const app = await NestFactory.create(AppModule);
// Without this, SIGTERM ends the process at once, and running jobs lose an attempt.
app.enableShutdownHooks();
await app.listen(process.env.PORT ?? 3000, "127.0.0.1");
