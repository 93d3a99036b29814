// Generates docs/reference/commands.md from the command table, so that the two agree. A test
// compares them; with `FELIX_REGENERATE_DOCS=1` it rewrites the page.

import type { Command } from "./command.ts";
import { COMMANDS, TOPICS } from "./commands.ts";
import { EXIT_CODES } from "./exit_code.ts";
import { GENERAL_FLAGS } from "./flags.ts";
import type { FlagTable } from "./flags.ts";
import { flagLines, usageOf } from "./output/help.ts";

const INTRODUCTION = `<!-- deno-fmt-ignore-file -->

# The command \`felix\`

This page is generated from the table of commands in \`cli/\`.

In this folder \`felix\` is \`deno task felix\`. From anywhere:

\`\`\`sh
alias felix='deno task --quiet --config /path/to/felix/deno.json felix'
eval "$(felix completions bash)"
\`\`\`

A file from \`felix credential create\` holds addresses, CA and secret: name it with
\`--credentials FILE\` or \`FELIX_CREDENTIALS_FILE\`, or with \`--context DIR\` if it is
\`DIR/credentials.json\`.

Connection settings come from flags, else the environment (\`FELIX_BROKERS\`,
\`FELIX_AUTH_TENANT\`, \`FELIX_NAMESPACE\`, \`FELIX_AUTH_TOKEN\` or \`FELIX_AUTH_TOKEN_FILE\`,
\`FELIX_CA_FILE\`, \`FELIX_SERVER_NAME\`), else \`.felix/dev.json\`, which \`deno task dev\`
writes in the folder that it runs in, else the current context. An explicit context
(\`--context\`, \`FELIX_CONTEXT\`) overrides the development broker. \`.felix/dev.json\`
is used for brokers on this machine only.

Cluster commands go to the control plane instead: \`tenant\`, \`namespace\`, \`stream\`,
\`node\`, \`shard\`, \`placement\`, \`rbac\`, \`key\`, \`issuer\`, \`token\`, \`dev-token\`,
\`bootstrap\`, \`feature\`, \`setting\`, \`bridge\`, and
\`cache list\`, \`show\`, \`create\`, \`update\` and \`delete\`.
They take its address and a token from \`.felix/controlplane/controlplane.json\`, which
\`deno task controlplane\` writes in the folder that it runs in, else from \`.felix/dev.json\` (a
single development broker manages namespaces, streams and caches only), unless \`--controlplane\`,
\`FELIX_CONTROLPLANE_URL\` or a named context overrides that. Without \`--tenant\` they
apply to the token's own tenant.

Resources are managed with \`list\`, \`show\`, \`create\`, \`update\` and \`delete\`, where the
operation exists. Other spellings, such as \`group ls\`, are aliases. \`cache get\`, \`put\` and
\`del\` act on one key; \`cache show\` and \`cache delete\` act on the whole cache.

Results go to standard output, everything else to standard error. With \`--json\` a result is one
object, or one per line where there may be many, and an error is \`{"error": "…", "exit": N}\`.
Payloads and values that are not text are in \`payload_base64\` and \`value_base64\`. Commands that
cannot be undone ask for confirmation on a terminal and need \`--yes\` elsewhere.

In human-readable output, names and errors stay on one line: line breaks and control or invisible
characters are shown as \`\\n\`, \`\\x1b\` or \`\\u202e\`. With \`--json\` they are exact, and
payloads are exact bytes in pipes and files. A command that \`felix\` offers for pasting is quoted
for your shell, and keeps your context, tenant and namespace.
`;

const ELSEWHERE = `## Without a broker

\`felix log\` inspects a local log (\`storage/README.md\`), \`felix raft\` manages a Raft group
(\`raft/README.md\`). Both have their own \`--help\` and exit codes.
`;

export function commandsPage(): string {
  const words = new Set(COMMANDS.map(({ name }) => name.split(" ")[0]!));
  const topics = [...words].map((word) => {
    const own = COMMANDS.filter(({ name }) => name.split(" ")[0] === word);
    const about = TOPICS[word] === undefined ? "" : `: ${TOPICS[word]}`;
    return `## \`felix ${word}\`${about}\n\n${own.map(section).join("\n")}`;
  });
  const codes = Object.entries(EXIT_CODES).map(([code, meaning]) => `| ${code} | ${meaning} |\n`);
  return [
    INTRODUCTION,
    `| Exit code | Meaning |\n|---|---|\n${codes.join("")}`,
    `## General flags\n\n${flagRows(GENERAL_FLAGS)}`,
    ...topics,
    ELSEWHERE,
  ].join("\n");
}

function section(command: Command): string {
  const { summary, aliases = [], flags, examples } = command;
  const also = aliases.map((alias) => ` Alias: \`${alias}\`.`).join("");
  const lines = examples.map((example) => `felix ${example}\n`).join("");
  return `**\`${usageOf(command)}\`**: ${summary}.${also}\n\n\`\`\`sh\n${lines}\`\`\`\n` +
    (flags === undefined ? "" : `\n${flagRows(flags)}`);
}

function flagRows(flags: FlagTable): string {
  const rows = flagLines(flags).map(([flag, summary]) => `| \`${flag}\` | ${summary} |\n`);
  return `| Flag | Meaning |\n|---|---|\n${rows.join("")}`;
}
