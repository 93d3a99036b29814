// Generates docs/reference/configuration.md from the settings tables, so that the two agree.
// A test compares the two; with `FELIX_REGENERATE_DOCS=1` it rewrites the page.

import { TEST_ONLY_NAMES } from "@felix/service";
import type { Setting } from "@felix/service";
import { SECTIONS, SETTINGS } from "./table.ts";

const INTRODUCTION = `<!-- deno-fmt-ignore-file -->

# Configuration of the broker

This page is generated from the settings tables in \`broker/config/\`.

Order of precedence:

1. the command line: \`--set KEY=VALUE\`, by YAML key or variable name
2. the environment
3. the YAML file: \`--config PATH\`, else \`$FELIX_BROKER_CONFIG\`, else
   \`/usr/local/felix/config.yml\` if it exists
4. its default

\`--print-config\` prints the effective settings with the source of each and exits; \`--check\` does
the same without printing. Neither binds a port. An invalid setting exits with status 2
and one line that names it.

- An empty value counts as unset, as does a key without a value in the file. Whitespace around a
  value is ignored.
- Booleans are \`1\`, \`true\`, \`yes\`, \`0\`, \`false\`, \`no\`, in any case.
- Whole numbers may have \`_\` between digits. Sizes are bytes; in the file also as \`64 MiB\`.
- In the file, zero is ignored for a size or count that cannot be zero.
- An unknown key in the file is an error. An unknown \`FELIX_*\` variable is a warning.
- Dots in a key below are sections of the file: \`tls.cert\` is \`cert\` inside \`tls\`.

A broker needs the public keys that verify client tokens: \`FELIX_CONTROLPLANE_URL\`,
\`FELIX_JWKS_FILE\` or \`FELIX_JWKS_URL\`. What it serves is in \`FELIX_CATALOG_FILE\`:

\`\`\`yaml
tenants:
  - id: t1
    namespaces:
      - name: default
        streams:
          - { name: events } # shards: 1, routing: modulo
          - { name: typing, durable: false }
          - { name: wide, shards: 8, routing: jump_hash }
        caches:
          - { name: sessions, shards: 8 }
\`\`\`

\`shards\` is 1 to 1024, and \`routing\` is \`modulo\` or \`jump_hash\`. With
\`FELIX_DURABLE_STORAGE_DIR\`, a stream is durable unless it has \`durable: false\`. Without that
directory, streams are in memory and \`durable: true\` is refused. A stream with
\`cleanup_policy: compact\` keeps every record, whatever the retention. With
\`job_retention: {}\`, a stream is a queue that removes its finished jobs after seven days.

On SIGHUP the file is reloaded: new entries are
added, missing ones are removed, and a changed shard count, routing or durability is refused and
logged. After a restart, or when an entry is listed again, another shard count or routing is
accepted unless it would hide something: a cache's entries, a shard of a stream that has records,
commits, or records and jobs with a key or an id. Otherwise the stream or cache is not served, and
the log and its clients get the cause; set the earlier values again. To discard the data instead,
stop the broker and delete its [shard directories](../../spec/storage.md#2-directory-tree).
`;

/** Returns the Markdown text of docs/reference/configuration.md. */
export function configurationPage(): string {
  const sections = SECTIONS.map(([title, settings]) =>
    `## ${title}\n\n| Variable | Key | Value | Default | Meaning |\n|---|---|---|---|---|\n` +
    settings.map(rowOf).join("")
  );
  const tests = TEST_ONLY_NAMES.map((name) => `\`${name}\``).join(", ");
  return [
    INTRODUCTION,
    ...sections,
    `## Without effect

These are recognized so that configurations written for other builds keep working. Those that are
ignored are logged once at startup.

| Effect | Variables, with their keys in the file |
|---|---|
| the broker refuses to start | ${namesOfEffect("refused")} |
| ignored: not tunable in this runtime | ${namesOfEffect("accepted")} |
| ignored: this build lacks the feature, or configures it in another way | ${
      namesOfEffect("absent")
    } |
`,
    `## For tests only\n\nSetting one of these logs a warning: ${tests}.\n`,
  ].join("\n");
}

function rowOf(setting: Setting): string {
  const { kind: { takes }, default: byDefault, derive, summary } = setting;
  const key = setting.key === null ? "" : `\`${setting.key}\``;
  const given = derive === undefined ? `\`${byDefault}\`` : byDefault;
  return `| ${variables(setting)} | ${key} | ${takes} | ${
    byDefault === null ? "unset" : given
  } | ` +
    `${summary} |\n`;
}

function namesOfEffect(effect: Setting["effect"]): string {
  return SETTINGS.all.filter((setting) => setting.effect === effect)
    .map((setting) => variables(setting) + (setting.key === null ? "" : ` (\`${setting.key}\`)`))
    .join(", ");
}

function variables({ name, preferredAliases = [], aliases = [] }: Setting): string {
  return [name, ...preferredAliases, ...aliases].map((each) => `\`${each}\``).join(" or ");
}
