// How errors are described.

import { AuthError, SubscriptionLostError } from "@felix/client/errors";
import { assertEquals } from "@std/assert";
import { describe } from "./problem.ts";

Deno.test("a subscription that is lost with its login is described as that refusal", () => {
  const init = { message: "ended", operation: "subscribe" };
  const statuses = (["unauthenticated", "revoked", "forbidden"] as const).map((code) => {
    const cause = new AuthError(code, init);
    return describe(new SubscriptionLostError({ ...init, resumeFrom: 0n, cause }))!.status;
  });
  assertEquals(statuses, [401, 401, 403]);
});
