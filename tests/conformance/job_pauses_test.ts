// What `job.retryAfter` does to the other calls of its job (spec/jobs.md §8). Above all, it must
// never run a failed step again whose failure the handler has compensated.

import type { HandlerJob, JobHandle } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { onQueue } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll, sleep } from "../support/poll.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";

type Handler = (job: HandlerJob) => Promise<unknown>;
type Run = () => Promise<unknown>;

const ONCE = { attempts: 1 };
const SOON = { timeoutMs: 20_000 };
const STANDS = /does not run the failed step "(charge|pay)" again/;
const decline = () => Promise.reject(new Error("declined"));

const reaches = (job: JobHandle, ...states: string[]) =>
  poll(async () => states.includes((await job.info())!.state), { everyMs: 2 });

async function chain(job: HandlerJob, length: number): Promise<void> {
  for (let at = 0; at < length; at++) await job.step(`link ${at}`, () => sleep(5));
}

type Detour = (job: HandlerJob, charge: Run, respond: Run) => Promise<unknown>;

/** Ways in which a handler gets from the failure of `charge` to `respond` only after `other`. */
const indirectly = (beside: string, other: Handler): Record<string, Detour> => ({
  [`after I/O beside ${beside}`]: (job, charge, respond) =>
    Promise.all([charge().catch(() => sleep(20).then(respond)), other(job)]),
  [`after ${beside}`]: async (job, charge, respond) => {
    const [{ status }] = await Promise.allSettled([charge(), other(job)]);
    if (status === "rejected") await respond();
  },
  [`by an await after ${beside}`]: async (job, charge, respond) => {
    const charging = charge();
    charging.catch(() => {});
    await other(job);
    await charging.catch(respond);
  },
  [`through a step beside ${beside}`]: async (job, charge, respond) => {
    const [{ status }] = await Promise.allSettled([job.step("pay", charge, ONCE), other(job)]);
    if (status === "rejected") await respond();
  },
});

const PLAIN_DETOURS: Record<string, Detour> = {
  "at once": (job, charge, respond) => Promise.all([charge().catch(respond), chain(job, 3)]),
  "after a log line": (job, charge, respond) =>
    Promise.all([charge().catch(() => job.log("declined").then(respond)), chain(job, 3)]),
  ...indirectly("another step", (job) => job.step("slow", () => sleep(20))),
  "after a sleep": async (job, charge, respond) => {
    const [{ status }] = await Promise.allSettled([charge(), job.sleep("nap", 100)]);
    if (status === "rejected") await respond();
  },
};
/** Here a later link of the chain looks like a compensation. */
const OVERTAKEN = indirectly("a chain", (job) => chain(job, 3));
const DETOURS = { ...PLAIN_DETOURS, ...OVERTAKEN };

/** Runs `handler` as it is, and then inside a step. */
const plainAndNested = (handler: Handler): Handler[] => [
  handler,
  (job) => job.step("order", () => handler(job)),
];

testsOnOneBroker("job pauses", { durable: true }, {
  "a pause that responds to a failure runs its step again": onQueue(async (queue) => {
    for (const [name, detour] of Object.entries(PLAIN_DETOURS)) {
      let charges = 0;
      const handlers = plainAndNested((job) => {
        const charge = () => job.step("charge", () => ++charges > 1 || decline(), ONCE);
        return detour(job, charge, () => job.retryAfter(20));
      });
      for (const handler of handlers) {
        charges = 0;
        await using _ = queue.work(handler);
        await (await queue.add(name)).result(SOON).catch(() => {});
        assertEquals(charges, 2, name);
      }
    }
  }),

  "a direct pause runs a step again that a chain has overtaken": onQueue(async (queue) => {
    let charges = 0;
    const handlers = plainAndNested(async (job) => {
      const links = chain(job, 2);
      await job.step("charge", () => ++charges > 1 || links.then(decline), ONCE).catch(async () => {
        if (job.data) await job.log("declined").then(() => job.progress(1));
        await job.retryAfter(20);
      });
    });
    for (const [handler, logs] of handlers.flatMap((each) => [[each, 0], [each, 1]] as const)) {
      charges = 0;
      await using _ = queue.work(handler);
      await (await queue.add(logs)).result(SOON);
      assertEquals(charges, 2);
    }
  }),

  "a late pause warns of a step that a chain has overtaken": onQueue(async (queue) => {
    using warnings = captureWarnings(STANDS);
    for (const [name, detour] of Object.entries(OVERTAKEN)) {
      let [charges, warned] = [0, 0];
      const handlers = plainAndNested((job) => {
        const charge = () => job.step("charge", () => ++charges > 1 || decline(), ONCE);
        const steps = () => warnings.texts.length > warned ? { steps: ["charge", "pay"] } : {};
        return detour(job, charge, () => job.retryAfter(20, steps()));
      });
      for (const handler of handlers) {
        [charges, warned] = [0, warnings.texts.length];
        await using _ = queue.work(handler);
        await (await queue.add(name)).result(SOON);
        assertEquals([charges, warnings.texts.length], [2, warned + 1], name);
      }
    }
  }),

  "a sleep between a failure and its pause is no compensation": onQueue(async (queue) => {
    let charges = 0;
    await using _ = queue.work((job) => {
      const charge = () => job.step("charge", () => ++charges > 1 || decline(), ONCE);
      const respond = () => job.sleep("cool down", 100).then(() => job.retryAfter(20));
      return DETOURS["after another step"]!(job, charge, respond);
    });
    await (await queue.add(0)).result(SOON);
    assertEquals(charges, 2);
  }),

  "pauses that follow a compensation leave its failure final": onQueue(async (queue) => {
    using _warnings = captureWarnings(STANDS);
    for (const [name, detour] of Object.entries(DETOURS)) {
      let [calls, polls]: [string[], number] = [[], 0];
      const handlers = plainAndNested(async (job) => {
        const charge = () => job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
        let isRefunded = false;
        await detour(job, charge, async () => {
          isRefunded = await job.step("refund", () => calls.push("refund") > 0);
        });
        if (++polls < 5) await job.retryAfter(20);
        return isRefunded;
      });
      for (const handler of handlers) {
        [calls, polls] = [[], 0];
        await using _ = queue.work(handler);
        const isRefunded = await (await queue.add(name)).result(SOON);
        assertEquals([calls, isRefunded], [["charge", "refund"], true], name);
      }
    }
  }),

  "pauses do not repeat a step that was compensated while it ran": onQueue(async (queue) => {
    using _warnings = captureWarnings(/does not run the failed step/);
    const giveUps: Record<string, (job: HandlerJob, charge: Promise<unknown>) => unknown> = {
      "a failure": (job, charge) => Promise.all([job.step("hotel", decline, ONCE), charge]),
      "a deadline": (job, charge) => Promise.race([job.sleep("limit", 1), charge]),
      "a result": (job, charge) => Promise.race([job.step("fraud", () => true), charge]),
    };
    // The shortest polls end in the turn in which a replay delivers the failure.
    const turn = () => new Promise(setImmediate);
    const polls = [() => {}, () => sleep(20), turn, () => turn().then(turn)];
    for (const [name, giveUp] of Object.entries(giveUps)) {
      for (const [at, ask] of [...polls, ...polls].entries()) {
        let [calls, asks, refunding]: [string[], number, PromiseWithResolvers<void>?] = [[], 0];
        const [failMs, refundMs] = at < polls.length ? [0, 10] : [10, 0];
        const handlers = plainAndNested(async (job) => {
          const failLate = () => refunding!.promise.then(() => sleep(failMs)).then(decline);
          const charge = job.step("charge", () => calls.push("charge") > 1 || failLate(), ONCE);
          await Promise.allSettled([giveUp(job, charge)]);
          await job.step("refund", () => {
            calls.push("refund");
            refunding!.resolve();
            return sleep(refundMs);
          });
          await ask();
          if (++asks < 5) await job.retryAfter(5);
        });
        for (const handler of handlers) {
          [calls, asks, refunding] = [[], 0, Promise.withResolvers()];
          await using _ = queue.work(handler);
          await (await queue.add(0)).result(SOON);
          assertEquals(calls, ["charge", "refund"], `${name}, poll ${at}`);
        }
      }
    }
  }),

  "pauses keep a branch that an unawaited step's failure has chosen": onQueue(async (queue) => {
    using _warnings = captureWarnings(STANDS);
    const calls: string[] = [];
    let polls = 0;
    await using _ = queue.work(async (job) => {
      let next = "ship";
      job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE)
        .catch(() => next = "cancel");
      await job.step("pack", () => sleep(20));
      await job.step(next, () => calls.push(next));
      if (++polls < 5) await job.retryAfter(20);
    });
    await (await queue.add(0)).result(SOON);
    assertEquals(calls, ["charge", "cancel"]);
  }),

  "a pause that only a replay makes leaves a compensated failure final": onQueue(async (queue) => {
    using warnings = captureWarnings(STANDS);
    let [calls, catches]: [string[], number] = [[], 0];
    const handlers = plainAndNested((job) =>
      job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(async () => {
        if ([2, 3].includes(++catches)) await job.retryAfter(20);
        await job.step("refund", () => calls.push("refund"));
        await job.sleep("grace", 100);
        return "refunded";
      })
    );
    for (const handler of handlers) {
      [calls, catches] = [[], 0];
      await using _ = queue.work(handler);
      const outcome = await (await queue.add(0)).result(SOON);
      assertEquals([outcome, calls], ["refunded", ["charge", "refund"]]);
    }
    assertEquals(warnings.texts.length, 2);
  }),

  "a failure that stays final does so in each attempt of its step": onQueue(async (queue) => {
    using _warnings = captureWarnings(STANDS);
    const calls: string[] = [];
    let polls = 0;
    await using _ = queue.work((job) =>
      job.step("order", async ({ attempt }) => {
        const charge = () => job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
        await DETOURS["after another step"]!(job, charge, () =>
          job.step("refund", () =>
            calls.push("refund")));
        if (++polls < 3) {
          await job.retryAfter(20);
        }
        if (attempt === 1) {
          throw new Error("once more");
        }
      }, { backoff: { baseMs: 1 } })
    );
    await (await queue.add(0)).result(SOON);
    assertEquals(calls, ["charge", "refund"]);
  }),

  "after a deploy, only a retry repeats a compensated step": onQueue(async (queue) => {
    using warnings = captureWarnings(STANDS, DEAD);
    let [runs, version] = [0, 1];
    await using _ = queue.work((job) =>
      job.step("charge", () => ++runs > 1 || decline(), ONCE).catch(async (error) => {
        if (version === 2) await job.retryAfter(20);
        if (version === 3) throw error;
        await job.step("refund", () => {});
        await job.waitFor("fixed");
      })
    );
    const job = await queue.add(0);
    await reaches(job, "parked");
    version = 2;
    await job.send("fixed", 1);
    await poll(() => warnings.texts.length > 0);
    version = 3;
    await reaches(job, "dead");
    assertEquals(runs, 1);
    await job.retry();
    assertEquals(await job.result(SOON), true);
  }),

  "a pause that leaves a failure final warns, and can name its step": onQueue(async (queue) => {
    using warnings = captureWarnings(STANDS);
    for (const [name, detour] of Object.entries(DETOURS)) {
      let [charges, warned] = [0, 0];
      const handlers = plainAndNested((job) => {
        const charge = () => job.step("charge", () => ++charges > 1 || decline(), ONCE);
        return detour(job, charge, async () => {
          await job.step("alert", () => {});
          const isWarned = warnings.texts.length > warned;
          await job.retryAfter(20, isWarned ? { steps: ["charge", "pay", "alert"] } : {});
        });
      });
      for (const handler of handlers) {
        [charges, warned] = [0, warnings.texts.length];
        await using _ = queue.work(handler);
        await (await queue.add(name)).result(SOON);
        assertEquals([charges, warnings.texts.length], [2, warned + 1], name);
      }
    }
  }),

  "a pause runs no step again that it does not name": onQueue(async (queue) => {
    using warnings = captureWarnings(/./);
    const calls: string[] = [];
    let pauses = 0;
    await using _ = queue.work(async (job) => {
      const fail = (name: string) => job.step(name, () => (calls.push(name), decline()), ONCE);
      await Promise.allSettled([fail("mail"), fail("charge")]);
      await job.step("ask", () => ++pauses > 1 || job.retryAfter(20, { steps: ["mail"] }));
      if (++pauses < 6) await job.retryAfter(20, { steps: [] });
      await assertRejects(() => job.retryAfter(20, { steps: "mail" as never }), Error, "an array");
    });
    await (await queue.add(0)).result(SOON);
    assertEquals([calls, warnings.texts], [["mail", "charge", "mail"], []]);
  }),

  "a compensation starts before another failure ends the handler": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    let refunds = 0;
    await using _ = queue.work((job) =>
      Promise.all([
        job.step("charge", decline, ONCE).catch(() => job.step("refund", () => refunds++)),
        job.step("mail", decline, ONCE),
      ])
    );
    await reaches(await queue.add(0), "dead");
    assertEquals(refunds, 1);
  }),

  "a step's pauses do not repeat a failed step beside it": onQueue(async (queue) => {
    let [charges, asks] = [0, 0];
    const handlers = plainAndNested((job) =>
      Promise.allSettled([
        job.step("charge", () => (charges++, decline()), ONCE),
        job.step("ask", () => sleep(20).then(() => ++asks > 3 || job.retryAfter(20))),
      ])
    );
    for (const handler of handlers) {
      [charges, asks] = [0, 0];
      await using _ = queue.work((job) => handler(job).then(() => {}));
      await (await queue.add(0)).result(SOON);
      assertEquals(charges, 1);
    }
  }),

  "a failure that one step compensates stays final if another pauses": onQueue(async (queue) => {
    let [calls, pauses]: [string[], number] = [[], 0];
    const handlers = plainAndNested((job) => {
      const charge = job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
      const refund = () => job.step("refund", () => calls.push("refund"));
      return Promise.all([
        job.step("use", () => charge.catch(() => ++pauses > 2 || job.retryAfter(20))),
        job.step("settle", () => charge.catch(refund)),
      ]);
    });
    for (const handler of handlers) {
      [calls, pauses] = [[], 0];
      await using _ = queue.work(handler);
      await (await queue.add(0)).result(SOON);
      assertEquals(calls, ["charge", "refund"]);
    }
  }),

  "a value that has waited for a pause comes before the paused step": onQueue(async (queue) => {
    for (const scope of [{ wholeQueue: true }, { wholeKey: true }]) {
      let calls = 0;
      await using _ = queue.work((job) => {
        const stop = job.waitFor("stop");
        return Promise.race([stop, job.step("ask", () => (calls++, job.retryAfter(300, scope)))]);
      });
      const job = await queue.add(0, { key: "ada" });
      await reaches(job, "parked", "retrying");
      await job.send("stop", "stopped");
      const before = calls;
      assertEquals(await job.result(SOON), "stopped");
      assert(calls <= before + 1, `${calls - before} calls after the value`);
    }
  }),

  "a sleep that has ended comes before a step that pauses at once": onQueue(async (queue) => {
    const ask = (job: HandlerJob) => job.step("ask", () => job.retryAfter(50));
    const limit = (job: HandlerJob) => job.sleep("limit", 200);
    const races: Handler[] = [
      (job) => Promise.race([limit(job), ask(job)]),
      (job) => Promise.race([ask(job), limit(job)]),
      (job) => Promise.race([job.step("a", () => ask(job)), job.step("b", () => limit(job))]),
    ];
    await using _ = queue.work(async (job) => {
      await races[job.data as number]!(job);
      await job.step("tidy", () => sleep(5));
      return await job.step("report", () => "late");
    });
    for (const at of races.keys()) {
      assertEquals(await (await queue.add(at)).result(SOON), "late");
    }
  }),

  "a pause starts no further step of other branches": onQueue(async (queue) => {
    const started: number[] = [];
    let answers: Promise<void> | undefined;
    await using _ = queue.work((job) =>
      Promise.all([0, 1, 2].map(async (branch) => {
        await job.step(`first ${branch}`, async () => {
          await (answers ??= sleep(20));
          if (branch < 2) return;
          // By now the other steps have their outcomes, which are not stored yet.
          for (let tick = 0; tick < 50; tick++) await Promise.resolve();
          await job.retryAfter(1e9);
        });
        await job.step(`second ${branch}`, () => started.push(branch));
      }))
    );
    await reaches(await queue.add(0), "retrying");
    assertEquals(started, []);
  }),

  "a step's pause leaves the failure of another branch final": onQueue(async (queue) => {
    for (const isNested of [false, true]) {
      const calls: string[] = [];
      const [refunding, paused] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const branches = (job: HandlerJob) =>
        Promise.all([
          job.step("ask", async () => {
            await refunding.promise;
            paused.resolve();
            if (calls.push("ask") === 3) await job.retryAfter(50);
          }),
          job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).then(
            () => "charged",
            () =>
              job.step("refund", async () => {
                calls.push("refund");
                refunding.resolve();
                await paused.promise;
                return "refunded";
              }),
          ),
        ]).then(([, outcome]) => outcome);
      await using _ = queue.work((job) =>
        isNested ? job.step("order", () => branches(job)) : branches(job)
      );
      const outcome = await (await queue.add(0)).result();
      assertEquals([outcome, calls], ["refunded", ["charge", "refund", "ask", "ask"]]);
    }
  }),

  "a pause in a step that follows a failure leaves it final": onQueue(async (queue) => {
    for (const isAtOnce of [true, false]) {
      const calls: string[] = [];
      await using _ = queue.work(async (job) => {
        try {
          await job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
        } catch {
          await job.step("refund", async () => {
            if (!isAtOnce) await sleep(5);
            if (calls.push("refund") === 2) await job.retryAfter(50);
          });
        }
      });
      await (await queue.add(0)).result();
      assertEquals(calls, ["charge", "refund", "refund"]);
    }
  }),

  "a failure is either taken back or compensated, never both": onQueue(async (queue) => {
    for (const [isNested, isInStep] of [[0, 0], [0, 1], [1, 0], [1, 1]]) {
      const calls: string[] = [];
      let asks = 0;
      await using _ = queue.work((job) => {
        const declined = Promise.withResolvers<void>();
        const ask = async () => {
          if (++asks > 1) return;
          await declined.promise;
          if (!isInStep) await sleep(10);
          await job.retryAfter(50);
        };
        const order = () =>
          Promise.all([
            job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE)
              .catch(async () => {
                declined.resolve();
                await sleep(50);
                await job.step("refund", () => void calls.push("refund"));
              }),
            isInStep ? job.step("ask", ask) : ask(),
            job.step("audit", () => sleep(1000)),
          ]);
        return isNested ? job.step("order", order) : order();
      });
      await (await queue.add(0)).result(SOON);
      // The handler's own pause ends it before the refund, but a step's function continues.
      assertEquals(calls, ["charge", isNested || isInStep ? "refund" : "charge"]);
    }
  }),

  "a replay that a pause awaits does not act on a failure taken back": onQueue(async (queue) => {
    const calls: string[] = [];
    let asks = 0;
    await using _ = queue.work((job) =>
      Promise.all([
        job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(async () => {
          await job.idempotencyKey("refund");
          await job.step("refund", () => void calls.push("refund"));
        }),
        job.step("audit", () => {}),
        job.step("ask", () => ++asks > 3 || job.retryAfter(50)),
      ])
    );
    await (await queue.add(0)).result(SOON);
    assertEquals(calls.length, 2, calls.join());
  }),

  "each parallel step's pause takes back its own failure": onQueue(async (queue) => {
    const runs = { a: 0, b: 0 };
    await using _ = queue.work((job) =>
      Promise.all(
        (["a", "b"] as const).map((name) =>
          job.step(name, () =>
            job.step(`${name} charge`, () =>
              sleep(5).then(() =>
                ++runs[name] > 1 || decline()
              ), ONCE)
              .catch(() =>
                sleep(50).then(() => job.retryAfter(50))
              ))
        ),
      )
    );
    assertEquals(await (await queue.add(0)).result(SOON), [true, true]);
  }),

  "a pause leaves a failure final whose response is yet to be replayed": onQueue(async (queue) => {
    const calls: string[] = [];
    await using _ = queue.work((job) => {
      const [declined, refunded] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const pay = job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(
        async () => {
          declined.resolve();
          await sleep(50);
          await job.step("refund", () => void calls.push("refund"));
          refunded.resolve();
        },
      );
      const ask = job.step("ask", async () => {
        await (calls.length < 2 ? refunded : declined).promise;
        if (calls.push("ask") < 5) await job.retryAfter(50);
      });
      return Promise.all([ask, pay]);
    });
    await (await queue.add(0)).result(SOON);
    assertEquals(calls, ["charge", "refund", "ask", "ask", "ask"]);
  }),

  "a pause takes back only the latest of a step's failures": onQueue(async (queue) => {
    const calls: string[] = [];
    const once = (name: string) => calls.includes(name) || (calls.push(name), decline());
    await using _ = queue.work((job) =>
      job.step("order", () =>
        Promise.all([
          job.step("charge", () => once("charge"), ONCE)
            .catch(() => sleep(200).then(() => job.step("refund", () => "refunded"))),
          job.step("mail", () => sleep(20).then(() => once("mail")), ONCE)
            .catch(() => job.retryAfter(50)),
        ]))
    );
    assertEquals(await (await queue.add(0)).result(), ["refunded", true]);
  }),

  "a paused step does not time out while another one runs": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    const limited = { ...ONCE, timeoutMs: 2000 };
    await using _ = queue.work((job) => {
      let isFirstRun = false;
      const slow = () => job.step("slow", () => (isFirstRun = true, sleep(2500)));
      const ask = () => job.step("ask", () => isFirstRun && job.retryAfter(50), limited);
      return job.data === "beside"
        ? Promise.all([slow(), job.step("outer", ask, limited)])
        : job.step("outer", () => Promise.all([slow(), ask()]), limited);
    });
    await (await queue.add("beside")).result();
    const inside = await queue.add("inside");
    await assertRejects(() => inside.result(), JobError, "timed out");
  }),

  "one pause takes back the failures of a whole fan-out in a step": onQueue(async (queue) => {
    const failed = new Set<string>();
    const once = (name: string) => failed.has(name) || (failed.add(name), decline());
    let runs = 0;
    await using _ = queue.work((job) =>
      job.step("order", () => {
        runs++;
        const mail = (name: string) =>
          job.step(name, () => once(name), ONCE).catch(() => job.retryAfter(50));
        return Promise.all([...[..."abcd"].map(mail), job.step("audit", () => sleep(1000))]);
      })
    );
    await (await queue.add(0)).result();
    assertEquals(runs, 2);
  }),

  "a step that continues past a pause inside it runs its further steps": onQueue(async (queue) => {
    await using _ = queue.work((job) =>
      job.step("order", async () => {
        const mail = job.step("mail", decline, ONCE).catch(() => job.retryAfter(50));
        await Promise.race([mail, job.step("mirror", () => sleep(200))]);
        return await job.step("ship", () => "shipped");
      })
    );
    assertEquals(await (await queue.add(0)).result(SOON), "shipped");
  }),

  "a step that continues past a pause inside it can still time out": onQueue(async (queue) => {
    using _warnings = captureWarnings(DEAD);
    await using _ = queue.work((job) =>
      job.step("order", async () => {
        await job.step("ask", () => void job.retryAfter(50));
        await new Promise(() => {});
      }, { ...ONCE, timeoutMs: 1000 })
    );
    const job = await queue.add(0);
    await assertRejects(() => job.result(SOON), JobError, "timed out");
  }),

  "a step that compensates a call of its caller leaves it final": onQueue(async (queue) => {
    for (const isNested of [false, true]) {
      const calls: string[] = [];
      await using _ = queue.work((job) => {
        const refund = () =>
          job.step("refund", () => calls.push("refund") > 2 || job.retryAfter(50));
        const order = () => {
          const charge = job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE);
          return job.step("settle", () => charge.catch(refund));
        };
        return isNested ? job.step("order", order) : order();
      });
      await (await queue.add(0)).result(SOON);
      assertEquals(calls, ["charge", "refund", "refund"]);
    }
  }),

  "a compensation beside a pause inside a step does not start": onQueue(async (queue) => {
    for (const isPauseFirst of [false, true]) {
      const calls: string[] = [];
      let catches = 0;
      const respond = (job: HandlerJob) => {
        const pause = () => ++catches === 1 && job.retryAfter(50);
        const refund = () => job.step("refund", () => void calls.push("refund"));
        return Promise.all(isPauseFirst ? [pause(), refund()] : [refund(), pause()]);
      };
      await using _ = queue.work((job) =>
        job.step(
          "order",
          () =>
            job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE)
              .catch(() => respond(job)),
        )
      );
      await (await queue.add(0)).result(SOON);
      assertEquals(calls, ["charge", "charge"]);
    }
  }),

  "a step's pause takes back a failure beside a chain that awaits I/O": onQueue(async (queue) => {
    let charges = 0;
    await using _ = queue.work((job) =>
      job.step("order", () =>
        Promise.all([
          job.step("charge", () => ++charges > 1 || decline(), ONCE).catch(() =>
            job.retryAfter(20)
          ),
          job.step("first", () => sleep(5)).then(() => sleep(20)).then(() => chain(job, 1)),
          job.step("audit", () => sleep(1000)),
        ]))
    );
    await (await queue.add(0)).result(SOON);
    assertEquals(charges, 2);
  }),

  "a pause takes back the failures of a limited fan-out": onQueue(async (queue) => {
    const failed = new Set<string>();
    const once = (name: string) => failed.has(name) || (failed.add(name), decline());
    const handlers = plainAndNested(async (job) => {
      const [waiting, mails]: [string[], Promise<unknown>[]] = [[..."abcdef"], []];
      const next = () => {
        const name = waiting.shift();
        if (name === undefined) return;
        const mail = job.step(name, () => once(name), ONCE).finally(next);
        mails.push(mail.catch(() => job.retryAfter(20)));
      };
      next(), next();
      for (const mail of mails) await mail;
      return mails.length;
    });
    for (const handler of handlers) {
      failed.clear();
      await using _ = queue.work(handler);
      assertEquals(await (await queue.add(0)).result(SOON), 6);
    }
  }),

  "a pause leaves a failure final whose compensation is running": onQueue(async (queue) => {
    using _warnings = captureWarnings(STANDS);
    let [calls, catches]: [string[], number] = [[], 0];
    const handlers = plainAndNested((job) =>
      job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE).catch(async () => {
        const refund = job.step("refund", () => sleep(50).then(() => calls.push("refund")));
        await job.progress(1);
        if (++catches < 3) await job.retryAfter(20);
        await refund;
      })
    );
    for (const handler of handlers) {
      [calls, catches] = [[], 0];
      await using _ = queue.work(handler);
      await (await queue.add(0)).result(SOON);
      assertEquals(calls, ["charge", "refund"]);
    }
  }),

  "a pause takes back the failures inside the steps of a fan-out": onQueue(async (queue) => {
    const failed = new Set<string>();
    const once = (name: string) => failed.has(name) || (failed.add(name), decline());
    await using _ = queue.work((job) =>
      Promise.all([..."abc"].map((name) => {
        const mail = () => job.step(`mail ${name}`, () => once(name), ONCE);
        const options = job.data ? { steps: [name] } : {};
        return job.step(name, mail, ONCE).catch(() => job.retryAfter(20, options));
      }))
    );
    for (const isNamed of [false, true]) {
      failed.clear();
      assertEquals(await (await queue.add(isNamed)).result(SOON), [true, true, true]);
    }
  }),

  "a pause leaves the failures final that a step has not passed on": onQueue(async (queue) => {
    using _warnings = captureWarnings(/failed step "mail"/);
    let calls: string[] = [];
    await using _ = queue.work((job) => {
      const order = async () => {
        await job.step("mail", () => (calls.push("mail"), decline()), ONCE).catch(() => {});
        if (calls.push("ship") < 4) await decline();
      };
      const options = job.data ? { steps: ["order"] } : {};
      return job.step("order", order, ONCE).catch(() => job.retryAfter(20, options));
    });
    for (const isNamed of [false, true]) {
      calls = [];
      await (await queue.add(isNamed)).result(SOON);
      assertEquals(calls, ["mail", "ship", "ship", "ship"]);
    }
  }),

  "a pause warns of a failure that a step has reworded": onQueue(async (queue) => {
    using warnings = captureWarnings(/failed step "charge"/);
    let charges = 0;
    await using _ = queue.work((job) => {
      const charge = () => job.step("charge", () => ++charges > 1 || decline(), ONCE);
      return job.step("pay", () => charge().catch(decline), ONCE).catch(() =>
        job.retryAfter(20, warnings.texts.length > 0 ? { steps: ["pay", "charge"] } : {})
      );
    });
    assertEquals(await (await queue.add(0)).result(SOON), true);
  }),

  "a pause does not repeat a saga that a step has rethrown": onQueue(async (queue) => {
    using warnings = captureWarnings(/failed step "hotel"/);
    const calls: string[] = [];
    let pauses = 0;
    await using _ = queue.work((job) => {
      const book = (name: string, delayMs: number) =>
        job.step(name, () => (calls.push(name), sleep(delayMs).then(decline)), ONCE);
      return job.step("trip", () => {
        const bookings = [book("hotel", 0), book("charge", 50)];
        return Promise.all(bookings).catch(async (error) => {
          await job.step("refund", () => calls.push("refund"));
          await Promise.allSettled(bookings);
          throw error;
        });
      }, ONCE).catch(() => ++pauses > 4 || job.retryAfter(20));
    });
    await (await queue.add(0)).result(SOON);
    assertEquals([calls, warnings.texts.length], [["hotel", "charge", "refund"], 1]);
  }),

  "pauses for one failure do not repeat an ignored one beside it": onQueue(async (queue) => {
    let [charges, mails] = [0, 0];
    const handlers = plainAndNested((job) =>
      Promise.all([
        job.step("mail", () => (mails++, decline()), ONCE).catch(() => {}),
        job.step("charge", () => ++charges > 3 || sleep(20).then(decline), ONCE)
          .catch(() => job.retryAfter(20)),
      ])
    );
    for (const handler of handlers) {
      [charges, mails] = [0, 0];
      await using _ = queue.work((job) => handler(job).then(() => {}));
      await (await queue.add(0)).result(SOON);
      assertEquals([charges, mails], [4, 1]);
    }
  }),

  "a named step does not repeat a compensated step inside it": onQueue(async (queue) => {
    using warnings = captureWarnings(/failed step "charge"/);
    const calls: string[] = [];
    let pauses = 0;
    await using _ = queue.work((job) => {
      const pay = () =>
        job.step("charge", () => calls.push("charge") > 1 || decline(), ONCE)
          .catch((error) =>
            job.step("refund", () => calls.push("refund")).then(() => {
              throw error;
            })
          );
      const pause = () => ++pauses > 3 || job.retryAfter(20, { steps: ["pay"] });
      return job.step("pay", pay, ONCE).catch(pause);
    });
    await (await queue.add(0)).result(SOON);
    assertEquals([calls, warnings.texts.length], [["charge", "refund"], 1]);
  }),

  "a step's timeout does not pass while its job is parked": onQueue(async (queue) => {
    let runs = 0;
    await using _ = queue.work((job) =>
      job.step("order", () => (runs++, job.sleep("nap", 3000)), { ...ONCE, timeoutMs: 1000 })
    );
    await (await queue.add(0)).result(SOON);
    assertEquals(runs, 2);
  }),
});
