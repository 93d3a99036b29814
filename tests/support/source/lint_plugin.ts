// The `deno lint` plugin with the conventions that concern the syntax of one TypeScript file.
// `deno.json` loads it. Rules about plain text are in `tidy.ts`.

import { relative } from "@std/path";
import { fileURLToPath } from "node:url";
import { isForTests, REPOSITORY_ROOT } from "../repository.ts";

type Node = Deno.lint.Node;
type Report = (at: { readonly range: Deno.lint.Range }, message: string) => void;

const MAY_PRINT = /^(?:cli|broker\/dev|tests\/bench|examples)\/|\/main\.ts$/;
const PACKAGE = /^(?:wire|transport|storage|raft|service|broker|controlplane|client|console|cli)\//;
/** Code that simulations drive, which must use no clock, randomness or I/O directly. */
const PURE = [
  "wire/",
  "broker/kafka/protocol/",
  "broker/core/",
  "broker/replication/",
  "broker/peers/protocol/",
  "raft/core/",
  "raft/machine/",
  "raft/snapshot/",
  "raft/replica",
  "controlplane/state/",
  "controlplane/placement/",
];
/** The members that change a job and rely on their caller for its lock. */
const ONLY_FOR_ACTIONS =
  /\.(?:forActions|freeIds)$|^tracker\.(?:redrive|promote)$|^steps\.(?:receive|forget)$/;

/** A rule for the files whose path from the repository's root satisfies `applies`. */
function rule(
  applies: (path: string) => boolean,
  create: (report: Report, source: Deno.lint.SourceCode) => Deno.lint.LintVisitor,
): Deno.lint.Rule {
  return {
    create(context) {
      const path = relative(fileURLToPath(REPOSITORY_ROOT), context.filename).replaceAll("\\", "/");
      if (!/\.tsx?$/.test(path) || !applies(path)) return {};
      return create(({ range }, message) => context.report({ range, message }), context.sourceCode);
    },
  };
}

/** The last name of an expression: `c` of `a.b.c`. */
function nameOf(node: Node): string {
  if (node.type === "MemberExpression") return nameOf(node.property);
  return node.type === "Identifier" ? node.name : "";
}

/** Visits each `object.member` that matches `pattern`, in expressions and in types. */
function members(pattern: RegExp, found: (node: Node, name: string) => void) {
  const check = (node: Node, object: Node, member: Node): void => {
    const name = `${nameOf(object)}.${nameOf(member)}`;
    if (pattern.test(name)) found(node, name);
  };
  return {
    MemberExpression: (node) => check(node, node.object, node.property),
    TSQualifiedName: (node) => check(node, node.left, node.right),
  } satisfies Deno.lint.LintVisitor;
}

const rules = {
  "no-markers": rule(() => true, (report, source) => ({
    Program() {
      for (const comment of source.getAllComments()) {
        const marker = /\b(?:TODO|FIXME|XXX|HACK)\b/.exec(comment.value);
        if (marker === null) continue;
        const at = comment.range[0] + "//".length + marker.index;
        report({ range: [at, at + marker[0].length] }, `leftover marker ${marker[0]}`);
      }
    },
  })),

  "no-silent-skips": rule(() => true, (report, { text }) => {
    const check = (node: Node, name: string): void => {
      if (name.endsWith("only")) return report(node, "a test is singled out with `only`");
      const [above, rest] = [text.slice(0, node.range[0]), text.slice(node.range[0])];
      const near = [...above.split("\n").slice(-2), rest.split("\n", 1)[0]].join();
      if (!near.includes("//")) report(node, "a test is skipped without a reason");
    };
    return {
      ...members(/^(?:t\.only|(?:test|describe|it)\.(?:only|ignore|skip))$/, check),
      "ObjectExpression > Property"(node: Deno.lint.Property) {
        const name = node.shorthand ? "" : nameOf(node.key);
        const isTrue = node.value.type === "Literal" && node.value.value === true;
        if (name === "ignore" || (name === "only" && isTrue)) check(node, name);
      },
    };
  }),

  "console-in-entry-points": rule(
    (path) => !MAY_PRINT.test(path),
    (report) => members(/^console\./, (at, name) => report(at, `${name} outside an entry point`)),
  ),

  "package-style": rule((path) => PACKAGE.test(path) && !isForTests(path), (report) => ({
    ExportDefaultDeclaration: (node) => report(node, "default export"),
    'ThrowStatement > NewExpression[callee.name="Error"]': (node: Node) =>
      report(node, "bare Error; a failure has a typed class"),
  })),

  "one-judge-of-outcomes": rule(
    (path) =>
      /^(?:cli\/|client\/(?!errors\/|admin\/|call\/call\.ts$))/.test(path) && !isForTests(path),
    (report) => ({
      'NewExpression[callee.name="OutcomeUnknownError"]': (node: Node) =>
        report(node, "report the facts to a Call, which decides whether the outcome is unknown"),
    }),
  ),

  "one-way-to-change-a-job": rule(
    (path) => /^broker\/(?!core\/queue\/actions\/)/.test(path) && !isForTests(path),
    (report) => {
      const found = (node: Node): void =>
        report(node, "B18: call JobActions, which changes a job under its lock");
      return {
        ...members(ONLY_FOR_ACTIONS, found),
        CallExpression(node) {
          if (nameOf(node.callee) === "record" && node.arguments.map(nameOf)[0] === "cancelled") {
            found(node);
          }
        },
        ImportDeclaration(node) {
          if (/\/actions\/(?!job_actions\.ts$)/.test(node.source.value)) found(node);
        },
      };
    },
  ),

  "awaited-properties": rule(() => true, (report) => ({
    'ExpressionStatement > CallExpression[callee.object.name="fc"][callee.property.name="assert"]':
      (node: Node) => report(node, "await fc.assert, or the test ends before its property has run"),
  })),

  "only-reexports": rule((path) => /^[a-z]+\/(?:[a-z]+\/)*mod\.ts$/.test(path), (report) => ({
    Program({ body }) {
      for (const node of body) {
        const isAllowed = node.type === "ExportAllDeclaration" ||
          (node.type === "ExportNamedDeclaration" && !node.declaration) ||
          (node.type === "ImportDeclaration" && node.specifiers[0]?.type === "ImportSpecifier");
        if (!isAllowed) report(node, "an entry point only re-exports");
      }
    },
  })),

  "pure": rule((path) => PURE.some((at) => path.startsWith(at)) && !isForTests(path), (report) => {
    const found = (node: Node, name: string): void =>
      report(node, `${name}: pass in time, randomness and I/O as arguments`);
    return {
      ...members(/^(?:Deno|performance|crypto)\.|^(?:Date\.now|Math\.random)$/, found),
      Identifier(node) {
        if (/^set(?:Timeout|Interval|Immediate)$/.test(node.name)) found(node, node.name);
      },
      CallExpression: (node) => void (nameOf(node.callee) === "fetch" && found(node, "fetch")),
      NewExpression: (node) => void (nameOf(node.callee) === "Date" && found(node, "new Date")),
    };
  }),
};

export default { name: "felix", rules } satisfies Deno.lint.Plugin;
