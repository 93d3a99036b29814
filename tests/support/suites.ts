// The named suites of `deno task test NAME`: checks that are programs of their own, or need tools
// that the other tests do not. The steps of `.ci/steps.sh` run them by these names.

export interface Suite {
  readonly summary: string;
  /** The suite's own arguments, for the help. */
  readonly takes?: string;
  /** The arguments of `deno`, which the caller's follow. */
  readonly args: readonly string[];
}

const TEST = ["test", "--no-check"];
const LOCAL = ["--allow-read", "--allow-write", "--allow-run", "--allow-env"];
const LOOPBACK = "--allow-net=127.0.0.1";
const THREE_HOSTS = "--allow-net=127.0.0.1,127.0.0.2,127.0.0.3";

export const SUITES: Readonly<Record<string, Suite>> = {
  plain: {
    summary: "The suite of plain `deno test`, which also fails on a stray warning",
    args: [...TEST, "tests/conformance/suite.ts"],
  },
  readme: {
    summary: "The README's commands in a fresh clone and an empty folder, and the first example " +
      "of each guide; needs npm",
    takes: "[--all-runtimes]",
    args: [...TEST, ...LOCAL, "deploy/npm/readme_check.ts", "--"],
  },
  installed: {
    summary: "What npm installs from here, used from empty folders as the README says; needs npm " +
      "and PostgreSQL",
    args: [...TEST, THREE_HOSTS, ...LOCAL, "--allow-sys=uid", "deploy/npm/installed_check.ts"],
  },
  staged: {
    summary: "A release under another scope, installed from an npm registry on loopback; needs " +
      "npm",
    args: [...TEST, LOOPBACK, ...LOCAL, "deploy/release/staged_check.ts"],
  },
  windows: {
    summary: "The package under the Windows builds of Node and Deno; needs npm, and Wine 10 as " +
      "`wine`",
    args: [...TEST, ...LOCAL, "deploy/npm/windows_check.ts"],
  },
  recipes: {
    summary: "The recipes for Next.js and Lambda, with the packaged client; needs npm",
    args: [...TEST, LOOPBACK, ...LOCAL, "--allow-sys", "deploy/npm/recipes_check.ts"],
  },
  medusa: {
    summary: "Medusa with its events, cron jobs and retries on Felix; needs npm, PostgreSQL and " +
      "Redis",
    args: [...TEST, LOOPBACK, ...LOCAL, "--allow-sys", "deploy/npm/medusa_check.ts"],
  },
  releases: {
    summary: "The conformance and interop tests, examples and generated handlers of the last " +
      "release, run and type-checked against today's code",
    args: [...TEST, "-A", "tests/compatibility/programs/releases_check.ts"],
  },
  rehearsal: {
    summary: "Ordinary programs on the working tree and on the last release; needs Node",
    takes: "[--full] [--filter TEXT]",
    args: ["run", "-A", "tests/rehearsal/main.ts"],
  },
  upgrade: {
    summary: "A cluster of the last release, upgraded under load, downgraded, upgraded and " +
      "finalized",
    takes: "[--transport tcp]",
    args: [
      "run",
      "--allow-net",
      ...LOCAL,
      "--allow-sys",
      "tests/cluster/replication/release_upgrade.ts",
    ],
  },
  "kafka-clients": {
    summary: "Third-party Kafka clients against three servers; names are in tests/README.md",
    takes: "[NAME...]",
    args: [...TEST, THREE_HOSTS, ...LOCAL, "tests/kafka/clients/main.ts", "--"],
  },
  "kafka-oracle": {
    summary: "The same random requests to Felix and to Apache Kafka",
    takes: "[--seed N] [--seeds N] [--only STEP]",
    args: ["run", LOOPBACK, ...LOCAL, "tests/kafka/oracle/main.ts"],
  },
  openapi: {
    summary: "Python and Go clients, generated from /v1/openapi.json, against felix server",
    takes: "[--filter python|go]",
    args: [...TEST, LOOPBACK, ...LOCAL, "tests/http/generated/main.ts"],
  },
  locks: {
    summary: "Histories of locks under faults, judged by Porcupine; needs Go",
    takes: "[--seed N] [--seconds N]",
    args: ["run", "--allow-net", ...LOCAL, "--allow-sys", "tests/cluster/locks/main.ts"],
  },
  history: {
    summary: "Clients and faults on a cluster, and whether every promise was kept",
    takes: "[--nemesis NAME] [--seconds N] [--seed N]",
    args: ["run", "--allow-net", ...LOCAL, "--allow-sys", "tests/cluster/campaign/main.ts"],
  },
};

/** The suite that the first argument of `deno task test` names, if any. */
export function suiteOf([name = ""]: readonly string[]): Suite | undefined {
  return Object.hasOwn(SUITES, name) ? SUITES[name] : undefined;
}
