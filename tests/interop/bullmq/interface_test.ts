// Compares the backend with the declaration of BullMQ's `IQueueBackend`. Rule: each parameter, and
// each member of an options parameter, is read, is refused by name, or is listed with a reason.

import { bullmqBackend } from "@felix/client/bullmq";
import { UnsupportedError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import ts from "typescript";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DECLARATIONS, type Untyped } from "./library.ts";

/** By the feature that their error names. */
const REFUSED = {
  removeChildDependency: "removeChildDependency",
  changePriority: "changePriority",
  "custom events": "publishEvent",
  "deduplication key": "removeDeduplicationKey deleteDeduplicationKey",
};

/** By the reason for which they change nothing. A method stands for all of its parameters. */
const UNREAD = {
  "the job's options name its parent": "addJob.parentKeyOpts",
  "the call does all batches": "retryFinishedJobs.count promoteJobs.count obliterate.opts.count",
  "the broker advances schedules": `updateJobSchedulerNextMillis addJobScheduler.nextMillis
    addJobScheduler.producerId`,
  "it repeats the worker's options, or is the present": "moveToActive.name moveToDelayed.timestamp",
  "there is no connection of its own": "close.force setName disconnectBlocking.wait",
  "only errors have listeners": "removeListener.event",
  "it is not stored": "getMetrics trimEvents readEvents.id removeOrphanedJobs",
};

/** The parameters whose members the method itself must read. */
const OPTIONS = /^(MoveToDelayedOpts|RetryJobOpts|RetryOptions|\{[^]*\})$/;

const wordsOf = (text: string) => text.split(/\s+/);

Deno.test("the backend reads or refuses every parameter of BullMQ's interface", async () => {
  const path = `${DECLARATIONS}/interfaces/queue-backend.d.ts`;
  const program = ts.createProgram([path], { noLib: true, types: [] });
  const checker = program.getTypeChecker();
  const declared = program.getSourceFile(path)!.statements.find(ts.isInterfaceDeclaration)!;
  const text = await Deno.readTextFile(
    new URL("client/adapters/bullmq/backend.ts", REPOSITORY_ROOT),
  );
  const methods = ts.createSourceFile("backend.ts", text, ts.ScriptTarget.Latest, true)
    .statements.find(ts.isClassDeclaration)!.members.filter(ts.isMethodDeclaration);
  const backend = bullmqBackend(new Promise<never>(() => {}))<Untyped>("queue", {});
  const unread = new Set<string>();
  for (const method of declared.members.filter(ts.isMethodSignature)) {
    const name = method.name.getText();
    assertEquals(typeof backend[name], "function", name);
    const own = methods.find((each) => each.name.getText() === name);
    for (const [at, parameter] of method.parameters.entries()) {
      const label = `${name}.${parameter.name.getText()}`;
      if (own === undefined) unread.add(name);
      // The linter allows an unused parameter only with an underscore.
      else if (own.parameters[at]?.name.getText().startsWith("_") ?? true) unread.add(label);
      else if (OPTIONS.test(parameter.type!.getText())) {
        for (const { name } of checker.getTypeFromTypeNode(parameter.type!).getProperties()) {
          if (!own.getText().split(/\W+/).includes(name)) unread.add(`${label}.${name}`);
        }
      }
    }
  }
  for (const [feature, names] of Object.entries(REFUSED)) {
    for (const name of wordsOf(names)) {
      await assertRejects(async () => await backend[name](), UnsupportedError, feature);
      unread.delete(name);
    }
  }
  assertEquals([...unread].sort(), Object.values(UNREAD).flatMap(wordsOf).sort());
});
