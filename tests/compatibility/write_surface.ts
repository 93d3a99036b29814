// `deno run -A tests/compatibility/write_surface.ts RELEASE`: records the public types and names of
// every entry point in `released/RELEASE/`. Run it when a version is released, never to make a
// check pass. The folders of earlier releases stay.

import { todaysNames } from "./names.ts";
import { type Declarations, declarationsIn, writeRelease } from "./release_record.ts";
import { type Described, TypeText } from "./type_text.ts";

const ROOT = new URL("../../", import.meta.url);
/** Interfaces that applications implement; a new required member would break them. */
const IMPLEMENTED = new Map([["@felix/transport", "Transport"], ["@felix/storage", "Disk"], [
  "@felix/client/tokens",
  "TokenProvider",
]]);
/** Only `package.json` exports this entry point, so the generated files import it by path. */
const TESTING = "@felix/felix/testing";

/** Entry point names and files, from each package's `deno.json`. */
async function entryPoints(): Promise<[string, string][]> {
  const { workspace } = JSON.parse(await Deno.readTextFile(new URL("deno.json", ROOT)));
  const found: [string, string][] = [];
  for (const member of workspace) {
    const { name, exports } = JSON.parse(
      await Deno.readTextFile(new URL(`${member}/deno.json`, ROOT)),
    );
    const all = typeof exports === "string" ? { ".": exports } : exports as Record<string, string>;
    for (const [entry, file] of Object.entries(all)) {
      if (entry === "./internal") continue;
      found.push([name + entry.slice(1), member + file.slice(1)]);
    }
  }
  // Add only the `testing` entry from `package.json`; its other entry points are the client's,
  // which are already in `found`.
  return [...found, [TESTING, "testing.ts"]];
}

async function symbolsOf(file: string): Promise<Described[]> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["doc", "--json", file],
    cwd: ROOT,
    stderr: "inherit",
  }).output();
  const { nodes } = JSON.parse(new TextDecoder().decode(stdout)) as Described;
  return Object.values(nodes).flatMap(({ symbols }: Described) => symbols)
    .filter(({ declarations }: Described) => declarations[0].declarationKind !== "private");
}

class EntryPoint {
  readonly #symbols: readonly Described[];
  /** The entry point's exported names that exist at run time, as opposed to types. */
  readonly #values: ReadonlySet<string>;
  readonly #classes: ReadonlySet<string>;
  readonly #text: TypeText;

  constructor(symbols: readonly Described[], module: object) {
    this.#symbols = symbols;
    this.#values = new Set(Object.keys(module));
    const names = new Set(symbols.map(({ name }) => name));
    this.#classes = new Set(
      symbols.filter(({ declarations }) => declarations[0].kind === "class").map(({ name }) =>
        name
      ),
    );
    this.#text = new TypeText((name, resolution) => {
      if (resolution === null) {
        return names.has(name) ? `now.${name}` : name in globalThis ? name : "any";
      }
      // Only Felix creates class instances and other entry points' types, so refer to their current
      // definitions instead of the released ones.
      const { specifier } = resolution;
      if (specifier?.startsWith("@felix/")) return `import("${specifier}").${name}`;
      if (!names.has(name)) return "any";
      return this.#classes.has(name) ? `now.${name}` : name;
    });
  }

  /** Prints the entry point's exported types, and its values as members of an object type. */
  lines(): string[] {
    const lines: string[] = [];
    for (const { name, declarations } of this.#symbols) {
      const functions: Described[] = [];
      for (const { kind, def } of declarations) {
        if (kind === "function") functions.push(def);
        // A value that is exported under a second name has its type recorded under the first.
        else if (kind === "reference" && this.#values.has(name)) lines.push(`${name}: unknown;`);
        else if (kind === "variable") lines.push(`${name}: ${this.#constant(def)};`);
        else lines.push(this.#type(name, kind, def));
        if (kind === "class" && this.#values.has(name)) {
          lines.push(`${name}: ${this.#constructors(def)};`);
        }
      }
      if (functions.length > 0) lines.push(`${name}: ${this.#text.overloaded(functions)};`);
    }
    return lines;
  }

  /**
   * Prints a constant's type, adding `readonly` to arrays, which `deno doc` reports as mutable even
   * with `as const`.
   */
  #constant({ tsType }: Described): string {
    return (tsType?.kind === "array" ? "readonly " : "") + this.#text.type(tsType);
  }

  #type(name: string, kind: string, def: Described): string {
    const text = this.#text;
    const given = (def.typeParams ?? []).map((each: Described) => each.name).join(", ");
    const now = `now.${name}${given === "" ? "" : `<${given}>`}`;
    const start = `type ${name}${text.generic(def.typeParams)} =`;
    if (kind === "typeAlias") {
      const how = def.tsType.kind === "union" ? "Grown" : "Named";
      // The keys of a private type cannot be written down, and may be the bound of a parameter.
      return `${start} ${how}<${now}, ${text.type(def.tsType).replace(/^keyof any$/, now)}>;`;
    }
    if (kind === "class") {
      const parent = def.extends === "Error"
        ? "Error & "
        : this.#classes.has(def.extends)
        ? `now.${def.extends} & `
        : "";
      return `${start} Kept<${now}, ${parent}${text.members(instanceOf(def))}>;`;
    }
    const parents = (def.extends ?? [])
      .map((each: Described) => `${text.type(each).replace(/^Omit</, "Without<")} & `).join("");
    // Compare the interfaces of a types-only entry point member by member (`Kept`), since they
    // describe data that programs read. For others, only check that they exist (`Named`).
    const how = this.#values.size === 0 ? "Kept" : "Named";
    return `${start} ${how}<${now}, ${parents}${text.members(def)}>;`;
  }

  #constructors(def: Described): string {
    const { constructors = def.extends ? [] : [{ params: [] }] } = def;
    const made = constructors.filter(isPublic).map((each: Described) =>
      `(${this.#text.signature({ params: each.params }, true)}) & `
    );
    return made.join("") + this.#text.members(publicMembers(def, true));
  }
}

const isPublic = ({ accessibility = "public" }: Described): boolean => accessibility === "public";

function publicMembers({ properties = [], methods = [] }: Described, isStatic: boolean) {
  const isMeant = (each: Described) => isPublic(each) && (each.isStatic ?? false) === isStatic;
  return { properties: properties.filter(isMeant), methods: methods.filter(isMeant) };
}

/** A class's instance members, including constructor parameter properties. */
function instanceOf(def: Described) {
  const { properties, methods } = publicMembers(def, false);
  const declared = (def.constructors ?? []).flatMap(({ params }: Described) =>
    params.filter((each: Described) => isPublic(each) && (each.accessibility || each.readonly))
  ).map((each: Described) => each.left ?? each);
  return { properties: [...properties, ...declared], methods };
}

async function main(release: string | undefined): Promise<void> {
  if (release === undefined) throw new TypeError("usage: write_surface.ts RELEASE");
  const entries = new Map<string, [string, Declarations]>();
  for (const [entry, file] of await entryPoints()) {
    const lines = new EntryPoint(await symbolsOf(file), await import(new URL(file, ROOT).href))
      .lines();
    const own = IMPLEMENTED.get(entry);
    if (own !== undefined) lines.push(`type Own${own} = Kept<${own}, now.${own}>;`);
    const name = entry.slice("@felix/".length).replaceAll("/", "_");
    const specifier = entry === TESTING ? `../../../../${file}` : entry;
    entries.set(`${name}.ts`, [specifier, declarationsIn(lines.join("\n"))]);
  }
  const names = [...await todaysNames()].map(([name, what]) => [`${name}:`, ...what].join(" "));
  writeRelease(release, entries, names);
}

if (import.meta.main) await main(Deno.args[0]);
