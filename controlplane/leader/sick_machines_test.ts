// Which machines count as slow, as their disks become slow and fast (spec/controlplane.md §7.8).

import { assertEquals } from "@std/assert";
import { SickMachines } from "./sick_machines.ts";

/** Returns a function that lets seconds pass with these fsyncs, and names the slow machines. */
function machines(count: number) {
  const sick = new SickMachines();
  const names = [..."abcde"].slice(0, count);
  let nowMs = 0;
  return (seconds: number, fsyncMs: Record<string, number>): string => {
    const reports = new Map(names.map((name) => [
      name,
      { isHeard: true, slowFsyncMs: fsyncMs[name] ?? 0, suspects: new Set<string>() },
    ]));
    for (let second = 0; second < seconds; second++) sick.observe(reports, nowMs += 1000);
    return names.filter((name) => sick.sicknessOf(name, nowMs) === "slow").join("");
  };
}

Deno.test("slowness that follows the leaders is undone, and then left alone", () => {
  const after = machines(3);
  assertEquals(after(20, { a: 800 }), "a");
  assertEquals(after(10, { a: 800, b: 800 }), "a");
  assertEquals(after(11, { b: 800 }), "");
  assertEquals(after(150, { b: 900 }), "");
  assertEquals(after(150, { a: 900 }), "");
  assertEquals(after(600, {}), "");
  assertEquals(after(20, { a: 900 }), "a");
});

Deno.test("a disk that fails a minute after the load has ended is not excused", () => {
  const after = machines(3);
  after(20, { a: 800 });
  assertEquals(after(60, { b: 800 }), "");
  after(50, {});
  assertEquals(after(30, { b: 800 }), "");
  after(60, {});
  assertEquals(after(16, { b: 1500 }), "b");
});

Deno.test("bursts of load excuse no disk that fails in a pause, and none for long", () => {
  const after = machines(3);
  const burst = (): void => {
    after(90, {});
    assertEquals([after(20, { a: 800 }), after(40, { b: 800 })], ["a", ""]);
  };
  for (let count = 0; count < 10; count++) burst();
  assertEquals(after(300, { b: 2000 }), "b");
  for (let count = 0; count < 10; count++) burst();
  after(60, {});
  assertEquals(after(16, { b: 2000 }), "b");
});

Deno.test("load on two machines does not excuse the slow disk of a third", () => {
  const after = machines(5);
  after(20, { a: 800 });
  assertEquals(after(60, { b: 800 }), "");
  assertEquals(after(16, { b: 800, c: 800 }), "c");
  assertEquals(after(200, { b: 800, c: 800 }), "c");
});

Deno.test("a second recipient of the load joins the verdict, although it reports later", () => {
  const after = machines(5);
  after(16, { a: 800 });
  assertEquals(after(15, { b: 800 }), "");
  assertEquals(after(100, { b: 800, c: 800 }), "");
});

Deno.test("load that reaches a third machine is tested there once", () => {
  const after = machines(3);
  after(20, { a: 800 });
  after(30, { b: 800 });
  assertEquals(after(20, { c: 800 }), "c");
  assertEquals(after(11, { a: 800 }), "");
  assertEquals(after(200, { c: 800 }), "");
});

Deno.test("a disk that is far slower than the load explains is still relieved", () => {
  const after = machines(3);
  after(20, { a: 800 });
  assertEquals(after(60, { b: 800 }), "");
  assertEquals(after(20, { b: 5000 }), "b");
});

for (const count of [3, 5]) {
  Deno.test(`among ${count}, a disk that stays slow without its leaders stays sick`, () => {
    const after = machines(count);
    after(20, { a: 800 });
    assertEquals(after(300, { a: 800, b: 800 })[0], "a");
    assertEquals(after(300, { a: 800, c: 800 }), count === 3 ? "a" : "ac");
    assertEquals(after(61, {}), "");
  });
}

Deno.test("a restart, which empties a machine's samples, is not taken for relief", () => {
  const after = machines(3);
  after(20, { a: 800 });
  after(8, { b: 800 });
  assertEquals(after(300, { a: 800, b: 800 }), "a");
});

Deno.test("a disk that was slow before the handover is no recipient of load", () => {
  const after = machines(5);
  assertEquals(after(20, { a: 800, b: 800 }), "ab");
  assertEquals(after(30, { b: 800 }), "ab");
  assertEquals(after(31, { b: 800 }), "b");
  assertEquals(after(20, { b: 800, c: 800 }), "bc");
});

Deno.test("disks that were slow repeatedly take the leaders of one that is slow now", () => {
  const after = machines(3);
  for (const name of "aabb") {
    assertEquals(after(40, { [name]: 800 }), name);
    assertEquals(after(110, {}), "");
  }
  assertEquals(after(20, { c: 1500 }), "c");
});

Deno.test("a disk that becomes slow long after a handover is not excused as load", () => {
  const after = machines(3);
  after(40, { a: 800 });
  after(30, {});
  assertEquals(after(16, { b: 1500 }), "ab");
});

Deno.test("a bad disk that was taken for load loses its leaders five minutes later", () => {
  const after = machines(3);
  after(20, { a: 800 });
  assertEquals(after(300, { b: 1500 }), "");
  assertEquals(after(30, { b: 1500 }), "b");
  assertEquals(after(3600, { b: 1500 }), "b");
});

Deno.test("lasting load is tested ever more rarely, and afresh after a calm", () => {
  const after = machines(3);
  let busy = "a";
  /** The minutes until the busy machine hands over, after which the other one is busy. */
  const minutesToHandover = (): number => {
    let seconds = 0;
    while (seconds < 100_000 && after(1, { [busy]: 800 }) !== busy) seconds++;
    busy = busy === "a" ? "b" : "a";
    return Math.floor(seconds / 60);
  };
  assertEquals(Array.from({ length: 8 }, minutesToHandover), [0, 5, 20, 80, 320, 1280, 1440, 1440]);
  after(600, {});
  assertEquals(Array.from({ length: 2 }, minutesToHandover), [0, 5]);
});

Deno.test("a long verdict does not excuse a disk that the load left five minutes ago", () => {
  const after = machines(3);
  after(20, { a: 800 });
  assertEquals(after(330, { b: 800 }), "b");
  assertEquals(after(330, { a: 800 }), "");
  after(5, { b: 2000 });
  assertEquals(after(16, { b: 2000 }), "b");
});
