// Seeds of the Raft and replication simulations that have failed, and have no scripted scenario. A
// seed whose fault is known must still fail, so that the list cannot outlive the fault.

import { assertEquals, assertMatch } from "@std/assert";
import { type Batch, simulateMany } from "./many_seeds.ts";

interface FailedSeed extends Omit<Batch, "seeds" | "twice"> {
  readonly seed: number;
  /** Matches the failure, while its fault is not mended. */
  readonly known?: RegExp;
}

const FAILED_SEEDS: Readonly<Record<string, FailedSeed>> = {
  "a group elects a leader after it has promoted a learner that may not vote yet": {
    subject: "raft",
    profile: "membership",
    seed: 93,
    seconds: 60,
  },
  "a sole voter that reported a full disk gets followers again after its restart": {
    subject: "replication",
    profile: "disk",
    seed: 16702224,
    seconds: 20,
  },
};

for (const [name, { seed, known, ...batch }] of Object.entries(FAILED_SEEDS)) {
  Deno.test(known ? `${name} (known to fail)` : name, async () => {
    const result = await simulateMany({ ...batch, seeds: [seed].values(), twice: false });
    const failure = result.failed === null ? "" : result.failure;
    if (known) assertMatch(failure, known, "The fault is mended: remove `known` from its seed.");
    else assertEquals(failure, "");
  });
}
