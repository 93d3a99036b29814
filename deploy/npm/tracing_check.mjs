// Run by `installed_check.ts` in Node. Checks the spans of a job with OpenTelemetry's own SDK.

import { deepEqual, equal } from "node:assert/strict";
import { startFelix } from "@felix/felix/testing";
import { SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";

const [started, ended] = [[], []];
const processor = {
  onStart: (span) => started.push(span),
  onEnd: (span) => ended.push(span),
  forceFlush: () => Promise.resolve(),
  shutdown: () => Promise.resolve(),
};
new NodeTracerProvider({ spanProcessors: [processor] }).register();
const tracer = trace.getTracer("application");

const felix = await startFelix();
const [orders, labels] = ["orders", "labels"].map((name) =>
  felix.client.queue(name, { create: true })
);
tracer.startActiveSpan("startup", (span) => {
  labels.work(() => "label");
  orders.work(async (job) => {
    const decline = () => Promise.reject(new RangeError("declined"));
    await job.step("card", decline, { attempts: 1 }).catch(() => {});
    await job.step("wallet", () => tracer.startActiveSpan("query", (span) => span.end()));
    await job.step("print", () => job.children("labels", labels, [1]));
  });
  span.end();
});
const job = await tracer.startActiveSpan("request", async (span) => {
  return await orders.add({}).finally(() => span.end());
});
await job.result();
await felix.stop();

equal(ended.length, started.length);
const nameOf = (id) => started.find((span) => span.spanContext().spanId === id)?.name;
const tree = started.map(({ name, parentSpanContext, attributes }) =>
  [nameOf(parentSpanContext?.spanId), name, attributes["felix.job.outcome"]].join(" > ")
);
deepEqual(
  new Set(tree),
  new Set([
    " > startup > ",
    " > request > ",
    "request > add orders > ",
    "add orders > process orders > parked",
    "process orders > step card > ",
    "process orders > step wallet > ",
    "step wallet > query > ",
    "process orders > step print > ",
    "step print > process labels > completed",
    "add orders > process orders > completed",
  ]),
);
const [add, run, card] = ["add orders", "process orders", "step card"].map((name) =>
  started.find((span) => span.name === name)
);
equal(started.filter(({ name }) => name === "step card").length, 1);
deepEqual([add.kind, run.kind], [SpanKind.PRODUCER, SpanKind.CONSUMER]);
deepEqual(add.attributes, {
  "messaging.system": "felix",
  "messaging.operation.name": "add",
  "messaging.operation.type": "send",
  "messaging.destination.name": "orders",
  "messaging.message.id": job.id,
  "felix.namespace": "default",
});
equal(run.attributes["messaging.consumer.group.name"], "workers");
equal(run.links[0].context.spanId, add.spanContext().spanId);
deepEqual([card.status.code, card.attributes["error.type"]], [SpanStatusCode.ERROR, "RangeError"]);
