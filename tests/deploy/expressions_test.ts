// Tests of the PromQL expression checker.

import { assertEquals } from "@std/assert";
import { faultsOf, samplesOf } from "./expressions.ts";

const PAGE = samplesOf(`# HELP felix_phase How far
felix_phase{phase="opening",le="+Inf"} 0
felix_up 1
`);

Deno.test("a PromQL expression that uses only existing metrics and labels is accepted", () => {
  const good = [
    "felix_up > 0",
    'felix_phase{phase="opening"} > 0',
    'felix_phase{phase=~"open.*", instance="x"}',
    'felix_phase{phase!="active"}',
    "sum by (phase, instance) (rate(felix_phase[5m]))",
    "max by (job) (felix_up) - on (job) group_right max by (job, phase) (felix_phase)",
  ];
  assertEquals(good.flatMap((expression) => faultsOf(expression, PAGE)), []);
  assertEquals(faultsOf("felix_phase", PAGE, ["phase", "instance"]), []);
});

Deno.test("an unknown metric, label or label value is reported", () => {
  const bad = [
    "up > 0",
    "felix_down > 0",
    'felix_phase{phase="active"}',
    'felix_phase{stage!="active"}',
    "sum by (phase) (felix_up)",
  ];
  assertEquals(bad.map((expression) => faultsOf(expression, PAGE).length), bad.map(() => 1));
  assertEquals(faultsOf("felix_up", PAGE, ["phase"]), ["felix_up: felix_up has no label phase"]);
});
