// Generates docs/reference/ from the doc comments of the client's entry points, one page for each
// topic. Rule: every exported symbol, and each of its public members, is on exactly one page.

import ts from "typescript";
import { REPOSITORY_ROOT } from "./repository.ts";

const ROOT = REPOSITORY_ROOT.pathname;
const NOTE = "This page is generated from the doc comments, which your editor also shows.";
const SERVERS = `## The servers and the command

- [Commands](commands.md)
- [Settings of a broker](configuration.md)
- [Settings of the control plane](control-plane.md)`;

/** A page's file, title and guide, and a pattern for `SOURCE NAME`. The first match counts. */
const TOPICS: readonly (readonly [page: string, title: string, guide: string, RegExp])[] = [
  ["testing", "Testing", "getting-started", /^(cli|client\/jobs\/test_job)\//],
  [
    "steps",
    "Handlers and steps",
    "steps",
    /jobs\/\S+ (Job|\w*Step\w*|Child\w+|Handler\w+|Workflow\w+)$/,
  ],
  ["queues", "Job queues", "queues", /^client\/(jobs|values)\//],
  ["groups", "Consumer groups", "queues", /^client\/groups\//],
  [
    "streams",
    "Streams",
    "streams",
    /^client\/((stream|publish|subscribe|routing)\/|typed\/stream)/,
  ],
  ["caches", "Caches, counters and locks", "caches", /^client\/(cache\/|typed\/cache)/],
  ["adapters", "Adapters", "adapters", /^client\/adapters\//],
  ["errors", "Errors", "client", /^client\/errors\//],
  ["admin", "The admin client", "cluster", /^client\/admin\//],
  ["client", "Connections, tokens and inspection", "client", /^client\//],
];
/** What a reader looks for first on a page. */
const MAIN = /^(connect|FelixClient|AdminClient|FelixError|\w*Handle|(Handler|Workflow)?Job)$/;

interface Exported {
  readonly name: string;
  readonly entry: string;
  readonly nodes: readonly ts.Declaration[];
  readonly inherited: readonly InheritedMethod[];
}

/** An overload from `HandleSource`, which is not exported and so has no section of its own. */
interface InheritedMethod {
  readonly name: string;
  readonly signature: string;
  readonly comment: string;
}

/** The text of each page, by its file's name. */
export function referencePages(): Map<string, string> {
  const byPage = Map.groupBy(exportedSymbols(), ({ name, nodes }) => {
    const source = nodes[0]!.getSourceFile().fileName.slice(ROOT.length);
    return TOPICS.find(([, , , pattern]) => pattern.test(`${source} ${name}`))![0];
  });
  const list = TOPICS.map(([page, title]) => `- [${title}](${page}.md)\n`).sort().join("");
  const pages = new Map([["README.md", `# Reference\n\n## The client\n\n${list}\n${SERVERS}\n`]]);
  for (const [page, title, guide] of TOPICS) {
    const rank = ({ name }: Exported) => `${MAIN.test(name) ? 0 : 1}${name.toLowerCase()}`;
    const symbols = byPage.get(page)!.sort((one, other) => rank(one) < rank(other) ? -1 : 1);
    const contents = symbols.map(({ name }) => `[${name}](#${name.toLowerCase()})`).join(",\n");
    const head = [`# ${title}`, `${NOTE}\nStart with [the guide](../${guide}.md).`, contents];
    pages.set(`${page}.md`, `${[...head, ...symbols.flatMap(section)].join("\n\n")}\n`);
  }
  return pages;
}

/** The client's own exports. What it only passes on from `@felix/transport` is left out. */
function exportedSymbols(): Exported[] {
  const { exports } = JSON.parse(Deno.readTextFileSync(`${ROOT}client/deno.json`));
  const entries = Object.entries<string>({ ...exports, "./testing": "../testing.ts" })
    .filter(([name]) => name !== "./internal")
    .map(([name, file]) => [name, new URL(`client/${file}`, REPOSITORY_ROOT).pathname] as const);
  const options = { noLib: true, types: [], moduleResolution: ts.ModuleResolutionKind.Bundler };
  const program = ts.createProgram(entries.map(([, file]) => file), options);
  const checker = program.getTypeChecker();
  const found = new Map<ts.Symbol, Exported>();
  for (const [name, file] of entries) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
    for (const each of checker.getExportsOfModule(module)) {
      const symbol = each.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each;
      // The other entry points export an error's class only as a type.
      if (!symbol.declarations || (found.has(symbol) && name !== "./errors")) continue;
      const entry = `@felix/client${name.slice(1)}`;
      const nodes = symbol.declarations;
      const inherited = nodes.filter(ts.isInterfaceDeclaration)
        .flatMap((node) => node.heritageClauses?.[0]?.types ?? [])
        .flatMap((base) => inheritedMethods(base, checker));
      found.set(symbol, { name: each.name, entry, nodes, inherited });
    }
  }
  return [...found.values()];
}

function inheritedMethods(
  base: ts.ExpressionWithTypeArguments,
  checker: ts.TypeChecker,
): InheritedMethod[] {
  const declaration = checker.getTypeAtLocation(base).getSymbol()?.declarations?.[0];
  if (declaration === undefined || !ts.isInterfaceDeclaration(declaration)) return [];
  if (declaration.name.text !== "HandleSource") return [];
  return declaration.members.map((member) => {
    let signature = signatureOf(member);
    for (const [at, parameter] of (declaration.typeParameters ?? []).entries()) {
      signature = signature.replaceAll(parameter.name.text, base.typeArguments![at]!.getText());
    }
    return { name: member.name!.getText(), signature, comment: commentOf(member) };
  });
}

function section({ name, entry, nodes, inherited }: Exported): string[] {
  const parts = [`## ${name}`, entry === "@felix/client" ? "" : `Import it from \`${entry}\`.`];
  for (const node of nodes) {
    parts.push(code(signatureOf(node)), commentOf(node));
    if (!ts.isInterfaceDeclaration(node) && !ts.isClassDeclaration(node)) continue;
    const members = [...node.members].filter((member) => !/^(#|private )/.test(signatureOf(member)))
      .filter((member) => !member.name?.getText().startsWith("#"));
    const isMethod = (member: ts.Node) => ts.isFunctionLike(member) && !ts.isAccessor(member);
    parts.push(members.filter((member) => !isMethod(member)).map(listItem).join("\n"));
    for (const [method, overloads] of Map.groupBy(inherited, (each) => each.name)) {
      parts.push(`### ${name}.${method}`);
      for (const { signature, comment } of overloads) parts.push(code(signature), comment);
    }
    const methods = Map.groupBy(members.filter(isMethod), (member) => member.name?.getText());
    for (const [method = "constructor", overloads] of methods) {
      parts.push(`### ${name}.${method}`);
      for (const each of overloads) parts.push(code(signatureOf(each)), commentOf(each));
    }
  }
  return parts.filter((part) => part !== "");
}

function listItem(member: ts.Node): string {
  const signature = signatureOf(member).replace(/\/\*\*[^]*?\*\/|\b(readonly|override) /g, "");
  return `- \`${signature.replace(/\s+/g, " ")}\`: ${
    commentOf(member).replace(/\n(?=.)/g, "\n  ")
  }`;
}

/** A declaration without its members or body. */
function signatureOf(node: ts.Node): string {
  const { members, body } = node as { members?: ts.TextRange; body?: ts.Node };
  const text = node.getSourceFile().text
    .slice(node.getStart(), members ? members.pos - 1 : body?.pos ?? node.end)
    .replace(/^export (async )?|^ *\/\/.*\n/gm, "")
    .trim().replace(/;$/, "");
  return ts.isSourceFile(node.parent) ? text : text.replaceAll("\n  ", "\n");
}

function commentOf(node: ts.Node): string {
  return (ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.getText() ?? "")
    .replace(/^\/\*\*|\*\/$/g, "").replace(/^ *\* ?/gm, "")
    .replace(/\{@link (\S+)\}/g, "`$1`")
    .replace(
      /\s*@throws(?: \{(.*?)\})? ?(.?)/g,
      (_, type, next) =>
        `\n\n**Throws**${type ? ` \`${type}\`` : ""}${next && `${type ? ":" : ""} ${next}`}`,
    )
    .replace(/\s*@deprecated/g, "\n\n**Deprecated.**")
    .replace(/\s*@example\s*```ts.*/g, "\n\n```ts")
    .trim();
}

function code(text: string): string {
  return `\`\`\`ts\n${text}\n\`\`\``;
}
