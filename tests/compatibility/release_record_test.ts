// Which API declarations a release's snapshot records, given the snapshots of earlier releases.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { declarationsIn, promisedBy, recordOf, RELEASED, releases } from "./release_record.ts";

const FIRST = `type Code = "a"; type Name = string; type Failure = { code: Code; name: Name };
  fail: () => Failure; greet: (name: Name) => void; LIMIT: 1;`;
const earlier = new Map([["first", declarationsIn(FIRST)]]);
const record = (text: string) => recordOf("a.ts", "@felix/a", declarationsIn(text), earlier);

Deno.test("a release's API snapshot has no file for an unchanged entry point", () => {
  assertEquals(record(FIRST), null);
});

Deno.test("a release's API snapshot lists a changed type and every declaration using it", () => {
  const text = record(FIRST.replace('"a"', '"a" | "b"'))!;
  assertEquals([...declarationsIn(text).keys()], ["Code", "Failure", "fail:"]);
  assertStringIncludes(text, 'import type { Name } from "../first/a.ts";');
});

Deno.test("a release after 0.10.0 promises the published packages, and a broker's options", () => {
  const broker = `type Log = string; type Other = 1; type BrokerOptions = { log: Log };
    startBroker: (options: BrokerOptions) => void; helper: () => Other;`;
  const texts = { "broker.ts": broker, "raft.ts": FIRST, "client_admin.ts": FIRST };
  const entries = new Map(
    Object.entries(texts).map(([file, text]) => [file, [file, declarationsIn(text)] as const]),
  );
  assertEquals(promisedBy("3568371", entries), entries);
  const promised = promisedBy("later", entries);
  assertEquals([...promised.keys()], ["client_admin.ts", "broker.ts"]);
  assertEquals([...promised.get("broker.ts")![1].keys()], ["Log", "BrokerOptions", "startBroker:"]);
});

Deno.test("no record has an `any` that the source does not declare", () => {
  const untyped = releases().flatMap((release) =>
    [...Deno.readDirSync(new URL(release, RELEASED))].filter(({ name }) => name.endsWith(".ts"))
      .flatMap(({ name: file }) =>
        [...declarationsIn(Deno.readTextFileSync(new URL(`${release}/${file}`, RELEASED)))]
          .filter(([, text]) => /(?<!["\w])any(?!["\w]|\??:)/.test(text))
          .map(([name]) => `${release}/${file} ${name}`)
      )
  );
  assertEquals(untyped, []);
});
