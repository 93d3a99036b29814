// Syntax trees for the checks that compare several files. `deno lint` does the parsing, through an
// API that exists only under `deno test`. Rules about a single file are in `lint_plugin.ts`.

import type { RepositoryFile } from "../repository.ts";

/** 1-based line of a position. */
export function lineOf(text: string, position: number): number {
  return text.slice(0, position).split("\n").length;
}

/** Walks the syntax tree of a file with the visitor that `create` returns. */
export function visit({ path, text }: RepositoryFile, create: Deno.lint.Rule["create"]): void {
  Deno.lint.runPlugin({ name: "felix", rules: { visit: { create } } }, path, text);
}

/** The value of a string literal or of a template without `${}`; otherwise `null`. */
function stringOf(node: Deno.lint.Node | null | undefined): string | null {
  if (node?.type === "TemplateLiteral" && node.quasis.length === 1) return node.quasis[0]!.raw;
  return node?.type === "Literal" && typeof node.value === "string" ? node.value : null;
}

export function stringLiterals(file: RepositoryFile): string[] {
  const strings: (string | null)[] = [];
  const add = (node: Deno.lint.Node) => void strings.push(stringOf(node));
  visit(file, () => ({ Literal: add, TemplateLiteral: add }));
  return strings.filter((value) => value !== null);
}

/** Modules that a file imports, re-exports, imports dynamically or starts as a worker. */
export function moduleReferences(file: RepositoryFile): { specifier: string; line: number }[] {
  const references: { specifier: string; line: number }[] = [];
  const add = (node: Deno.lint.Node | null | undefined): void => {
    const specifier = stringOf(node);
    if (specifier !== null) references.push({ specifier, line: lineOf(file.text, node!.range[0]) });
  };
  visit(file, () => ({
    ImportDeclaration: ({ source }) => add(source),
    ImportExpression: ({ source }) => add(source),
    ExportAllDeclaration: ({ source }) => add(source),
    ExportNamedDeclaration: ({ source }) => add(source),
    TSImportType: ({ argument }) =>
      add(argument.type === "TSLiteralType" ? argument.literal : argument),
    'CallExpression[callee.name="require"]': (call: Deno.lint.CallExpression) =>
      add(call.arguments[0]),
    'NewExpression[callee.name="Worker"]': ({ arguments: [url] }: Deno.lint.NewExpression) =>
      add(url?.type === "NewExpression" ? url.arguments[0] : null),
  }));
  return references;
}
