// Prints the effective settings as YAML, each with its source (`--print-config`). The output is a
// valid settings file; settings that a file cannot hold appear as comments. Secrets are shown as
// `<redacted>` or `<unset>`, and URL credentials are never shown.

import { formatAddress } from "@felix/service";
import type { BindAddress, ResolvedSetting } from "@felix/service";
import type { LoadedConfig } from "./load.ts";

/** The YAML text; ends with a line break. */
export function printConfig(config: LoadedConfig, version: string): string {
  const file = config.configPath === null ? "" : `, file ${config.configPath}`;
  const lines = [`# felix-broker ${version}: effective settings${file}`];
  const sections = new Map<string, string[]>();
  const environmentOnly: string[] = [];
  for (const resolved of config.resolved.all.values()) {
    const { setting: { name, key, secret, effect }, source, value } = resolved;
    if (effect !== undefined && source === "default") continue;
    const comment = `# source: ${sourceOf(resolved)}${effectOf(resolved)}`;
    if (key === null || secret) {
      environmentOnly.push(`# ${name}=${plain(resolved)} ${comment}`);
      continue;
    }
    const path = key.split(".");
    const leaf = path.pop()!;
    const text = yamlScalar(value);
    const line = `${leaf}:${text === "" ? "" : ` ${text}`} ${comment}`;
    if (path.length === 0) lines.push(line);
    else pushLine(sections, path.join("."), line);
  }
  return [...lines, ...sectionLines(sections), ...environmentOnly, ""].join("\n");
}

function pushLine(sections: Map<string, string[]>, name: string, line: string): void {
  const lines = sections.get(name) ?? [];
  lines.push(line);
  sections.set(name, lines);
}

/** Renders nested YAML sections, given their lines by dotted section name. */
function sectionLines(sections: ReadonlyMap<string, readonly string[]>): string[] {
  const lines: string[] = [];
  const opened = new Set<string>();
  for (const name of [...sections.keys()].sort()) {
    const path = name.split(".");
    path.forEach((part, depth) => {
      const prefix = path.slice(0, depth + 1).join(".");
      if (!opened.has(prefix)) lines.push(`${"  ".repeat(depth)}${part}:`);
      opened.add(prefix);
    });
    for (const line of sections.get(name)!) lines.push("  ".repeat(path.length) + line);
  }
  return lines;
}

function sourceOf(resolved: ResolvedSetting): string {
  if (resolved.source === "default") return "default";
  return `${resolved.source} ${resolved.from}`;
}

function effectOf({ setting }: ResolvedSetting): string {
  if (setting.effect === "accepted") return ", not applied by this build";
  if (setting.effect === "absent") return ", its feature is not in this build";
  return "";
}

function plain({ setting, value }: ResolvedSetting): string {
  if (value === null) return "<unset>";
  return setting.secret ? "<redacted>" : valueText(value);
}

/** Formats a YAML value; `null` becomes an empty value, which reads as unset. */
function yamlScalar(value: unknown): string {
  if (value === null) return "";
  return typeof value === "number" || typeof value === "boolean"
    ? String(value)
    : JSON.stringify(valueText(value));
}

function valueText(value: unknown): string {
  if (typeof value === "object") return formatAddress(value as BindAddress);
  return typeof value === "string" ? redactUrl(value) : String(value);
}

/** Redacts the user and password of a URL, or of each URL in a comma-separated list. */
export function redactUrl(text: string): string {
  return text.split(",").map(redactOne).join(",");
}

function redactOne(text: string): string {
  if (!/^https?:/i.test(text) || !URL.canParse(text)) return text;
  const url = new URL(text);
  if (url.username === "" && url.password === "") return text;
  return text.replace(/\/\/[^/]*@/, "//<redacted>@");
}
