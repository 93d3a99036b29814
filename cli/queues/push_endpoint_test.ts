// The secrets and pauses of the endpoint of `felix push`.

import { assertEquals } from "@std/assert";
import { endpointOf, Throttle } from "./push_endpoint.ts";

Deno.test("an endpoint's user, password, path and query are removed from errors", () => {
  const { url, headers, redact } = endpointOf(
    new URL("https://ada:p%40ss@app.example/in/T0123456789?a=1&key=s3cr3t-k3y"),
  );
  assertEquals(headers, { authorization: `Basic ${btoa("ada:p@ss")}` });
  assertEquals(
    redact(`(${url}) in /in/T0123456789, a=1&amp;key=s3cr3t-k3y for ada:p@ss`),
    "(https://app.example…) in …, a=1&amp;key=… for …:…",
  );
});

Deno.test("pauses double while 429s continue, once for the requests in flight", () => {
  const throttle = new Throttle();
  const responses = [[429, 0], [429, 10], [200, 20], [429, 1000], [200, 3000], [429, 3000]];
  const ends = responses.map(([status, nowMs]) => {
    throttle.note(status!, null, nowMs!);
    return throttle.untilMs;
  });
  assertEquals(ends, [1000, 1000, 1000, 3000, 3000, 4000]);
});
