// What a client does when a broker of 0.11.0 ignores the key of a list (spec/jobs.md §4).

import { assertRejects } from "@std/assert";
import { test } from "../../tests/scripted/virtual_time.ts";
import { UnsupportedError } from "../errors/classes.ts";
import { brokerWith, connectTo } from "../testing/fixture.ts";

test("a list by key is refused if the broker does not confirm the key", async () => {
  await using broker = await brokerWith([], {}, {
    message(stream, message) {
      if (message.type !== "deno.job_list") return false;
      const jobs = [{ state: "waiting", offset: 0n, priority: 0, attempts: 0 }] as const;
      stream.send({ type: "deno.job_page", request_id: message.request_id, jobs });
      return true;
    },
  });
  await using client = await connectTo(broker);
  const jobs = client.queue("orders").jobs("waiting", { key: "ada" });
  await assertRejects(() => jobs.next(), UnsupportedError, "upgrade");
});
