// Decides in which tier a test file runs, and with which permissions, from its path.

/** One way to run a test file. */
export interface TestRun {
  readonly tier: "quick" | "slow";
  readonly permissions: "none" | "all";
}

/** Folders of the slow tier, slowest first, because starting those last would leave cores idle. */
export const SLOW_FOLDERS: readonly string[] = [
  "tests/cluster/",
  "tests/deploy/",
  "tests/browser/",
  "tests/simulation/",
  "tests/interop/",
  "tests/kafka/",
  "tests/http/",
  "tests/formats/",
  "tests/support/",
];
/** These tests use in-memory brokers without permissions, and real processes with permissions. */
export const CONFORMANCE = "tests/conformance/";

/** The module that plain `deno test` runs. It imports the conformance files that run in memory. */
export const CONFORMANCE_SUITE = `${CONFORMANCE}suite.ts`;
/** The test files under these paths run without permissions, unless they end in `_io_test.ts`. */
const WITHOUT_PERMISSIONS: readonly string[] = [
  "broker/",
  "cli/",
  "client/",
  "console/",
  "controlplane/",
  "raft/",
  "service/",
  "storage/",
  "transport/dial_test.ts",
  "transport/quiche/packet_test.ts",
  "wire/",
  CONFORMANCE,
  "tests/history/",
  "tests/simulation/storage/",
  "tests/simulation/raft/journal_test.ts",
  "tests/notice_test.ts",
];

/** Whether a test file's name marks it as slow, whatever its folder. */
export function hasSlowName(path: string): boolean {
  return path.endsWith("_slow_test.ts") || path.endsWith("_slow_io_test.ts");
}

/** Whether a test file starts clusters of real processes. Such files run one at a time. */
export function startsClusters({ path, text }: { path: string; text: string }): boolean {
  return path.startsWith("tests/cluster/") ||
    /^(?:import|\} from) .*\/(?:clusters\/machines|dev_cluster|replicated_cluster)\.ts";$/m.test(
        text,
      ) &&
      !path.startsWith("tests/simulation/");
}

/** Whether a test file runs only with permissions. */
export function needsPermissions(path: string): boolean {
  return path.endsWith("_io_test.ts") ||
    !WITHOUT_PERMISSIONS.some((prefix) => path.startsWith(prefix));
}

/** The runs of a test file. */
export function runsOf(path: string): TestRun[] {
  const isUnder = (prefix: string) => path.startsWith(prefix);
  const isSlow = SLOW_FOLDERS.some(isUnder) || hasSlowName(path);
  const tier = isSlow ? "slow" : "quick";
  const permissions = needsPermissions(path) ? "all" : "none";
  if (!isUnder(CONFORMANCE)) return [{ tier, permissions }];
  const real: TestRun = { tier: "slow", permissions: "all" };
  return permissions === "all" ? [real] : [{ tier, permissions }, real];
}
