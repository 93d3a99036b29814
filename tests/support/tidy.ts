// Conventions about plain text: line width, opening comments, machine-specific text. Each rule is a
// pure function from a file to its faults, as `path:line: what`.

import type { RepositoryFile } from "./repository.ts";
import { lineOf } from "./source/source_text.ts";

const MAX_COLUMNS = 100;

const MAX_OPENING_LINES = 6;

export type TidyRule = (file: RepositoryFile) => string[];

const isSource = ({ path }: RepositoryFile): boolean => /\.tsx?$/.test(path);

function matches(file: RepositoryFile, pattern: RegExp, fault: string): string[] {
  return [...file.text.matchAll(pattern)].map((match) =>
    `${file.path}:${lineOf(file.text, match.index)}: ${fault.replace("$0", match[0].trim())}`
  );
}

export function checkColumns(file: RepositoryFile): string[] {
  if (!isSource(file)) return [];
  const lines = file.text.replace(/\n$/, "").split("\n");
  const faults: string[] = [];
  for (const [index, line] of lines.entries()) {
    const columns = [...line].length;
    if (columns <= MAX_COLUMNS) continue;
    faults.push(`${file.path}:${index + 1}: ${columns} columns; at most ${MAX_COLUMNS}`);
  }
  return faults;
}

/** A source file opens with a comment of one to six lines that says what it owns. */
export function checkOpening(file: RepositoryFile): string[] {
  if (!isSource(file)) return [];
  const lines = file.text.split("\n");
  if (lines[0]?.startsWith("#!")) lines.shift();
  const opening = lines.findIndex((line) => !line.startsWith("//"));
  if (opening === 0) {
    const block = /^\/\*\*?[\s\S]*?\*\//.exec(lines.join("\n"));
    return block === null ? [`${file.path}: no opening comment`] : [];
  }
  if (opening <= MAX_OPENING_LINES) return [];
  return [`${file.path}: the opening comment has ${opening} lines; at most ${MAX_OPENING_LINES}`];
}

const MACHINE_PATH = /(?<![\w.])\/(?:work|home|root|Users|mnt)\/\w[\w./-]*/g;
const REGISTRY_HOST = new RegExp(
  "\\b(?:" + [
    /(?:registry|replicate)\.npmjs\.(?:org|com)/,
    /registry\.yarnpkg\.com/,
    /(?:npm\.)?jsr\.io/,
    /deno\.land/,
    /esm\.sh/,
    /pypi\.org/,
    /files\.pythonhosted\.org/,
    /proxy\.golang\.org/,
    /(?:static\.)?crates\.io/,
    /deb\.debian\.org/,
  ].map((pattern) => pattern.source).join("|") + ")\\b",
  "g",
);

/** Rejects machine-specific text: home directory paths and registry hosts. */
export function checkMachineText(file: RepositoryFile): string[] {
  return [
    ...matches(file, MACHINE_PATH, "machine path $0"),
    ...matches(file, REGISTRY_HOST, "registry host $0"),
  ];
}

export const TIDY_RULES: readonly TidyRule[] = [checkColumns, checkOpening, checkMachineText];
