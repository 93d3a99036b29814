// A NestJS application with BullMQ and Bull Board, as it would be written for Redis, plus the
// documented line. It applies its decorators by hand, so that it needs no compiler.

require("reflect-metadata");
const { BullMQAdapter } = require("@bull-board/api/bullMQAdapter");
const { ExpressAdapter } = require("@bull-board/express");
const { BullBoardModule } = require("@bull-board/nestjs");
const { connect } = require("@felix/client");
const { bullmqBackend } = require("@felix/client/bullmq");
const bull = require("@nestjs/bullmq");
const { Body, Controller, Get, Inject, Module, Param, Post } = require("@nestjs/common");
const { NestFactory } = require("@nestjs/core");
const { setDefaultBackendFactory } = require("bullmq");
const process = require("node:process");

const DAY = 86_400_000;
const QUEUES = ["mail", "reports"];
/** For each `data.key`, how often a handler has started. */
const runs = {};
/** Each function ends the handler of a job that has `data.isHeld`. */
const held = [];

function processorOf(name) {
  class Processor extends bull.WorkerHost {
    async process(job) {
      const { key, failures = 0, isHeld } = job.data;
      runs[key] = (runs[key] ?? 0) + 1;
      await job.log(`working on ${key}`);
      await job.updateProgress(50);
      if (isHeld) await new Promise((resolve) => held.push(resolve));
      if (job.attemptsMade < failures) throw new Error(`${key} is not ready`);
      return { sent: key };
    }
  }
  bull.Processor(name, { concurrency: 4 })(Processor);
  return Processor;
}

class MailEvents extends bull.QueueEventsHost {}
bull.QueueEventsListener("mail")(MailEvents);

class MailController {
  constructor(queue, events) {
    [this.queue, this.events] = [queue, events];
  }

  async add({ data, options }) {
    return { id: (await this.queue.add("send", data, options)).id };
  }

  async result(id) {
    return await (await this.queue.getJob(id)).waitUntilFinished(this.events.queueEvents);
  }

  release() {
    for (const resolve of held.splice(0)) resolve();
  }

  runs() {
    return runs;
  }
}

function route(method, decorator, parameter) {
  const { prototype } = MailController;
  parameter?.(prototype, method, 0);
  decorator(prototype, method, Object.getOwnPropertyDescriptor(prototype, method));
}
route("add", Post("mail"), Body());
route("result", Get("mail/:id"), Param("id"));
route("release", Post("release"));
route("runs", Get("runs"));
bull.InjectQueue("mail")(MailController, undefined, 0);
Inject(MailEvents)(MailController, undefined, 1);
Controller()(MailController);

class Application {}
Module({
  imports: [
    bull.BullModule.forRoot({ connection: {} }),
    bull.BullModule.registerQueue(...QUEUES.map((name) => ({ name }))),
    BullBoardModule.forRoot({ route: "/board", adapter: ExpressAdapter }),
    BullBoardModule.forFeature(...QUEUES.map((name) => ({ name, adapter: BullMQAdapter }))),
  ],
  controllers: [MailController],
  providers: [...QUEUES.map(processorOf), MailEvents],
})(Application);

async function main() {
  const client = await connect();
  setDefaultBackendFactory(bullmqBackend(client, { create: { retentionMs: 7 * DAY } }));

  const app = await NestFactory.create(Application, { logger: ["error"] });
  for (const name of QUEUES) {
    const queue = app.get(bull.getQueueToken(name));
    const rule = name === "mail" ? { every: 1000 } : { pattern: "0 0 29 2 *" };
    await queue.upsertJobScheduler("digest", rule, { data: { key: `${name} digest` } });
  }
  await app.listen(0, "127.0.0.1");
  process.stdout.write(`listening at ${await app.getUrl()}\n`);
  process.once("SIGTERM", () => app.close().then(() => client.close()));
}

main();
