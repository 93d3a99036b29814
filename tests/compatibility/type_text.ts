// Prints the declarations of an entry point as one-line TypeScript. Methods become function-typed
// properties, because method parameters are bivariant and a new required one would go unnoticed.
// Rule: `any` is printed only for a type that did not resolve, which fails the records' test.

import ts from "typescript";
import { compile, type EntryPoint, originOf } from "./compiled.ts";
import { declarationsIn, type Entries } from "./release_record.ts";
import {
  type Exported,
  isDeclared,
  isGenericUtility,
  isInstance,
  partsOf,
  Surface,
} from "./surface.ts";

const { TypeFlags, SignatureKind } = ts;

/** The declarations of every public entry point of the checkout in `root`. */
export async function entriesOf(root: string): Promise<Entries> {
  const compiled = await compile(root);
  const surface = new Surface(compiled);
  return new Map(compiled.entries.map((entry) => [
    `${entry.name.slice("@felix/".length).replaceAll("/", "_")}.ts`,
    [entry.specifier, declarationsIn(new TypeText(surface, entry).lines().join("\n"))],
  ]));
}

class TypeText {
  readonly #surface: Surface;
  readonly #checker: ts.TypeChecker;
  readonly #entry: EntryPoint;
  /** The types whose text is being written, to notice one that contains itself. */
  readonly #open = new Set<ts.Type>();
  /** The names given to accepted types that no entry point exports. */
  readonly #private = new Map<ts.Type, string>();
  readonly #lines: string[] = [];

  constructor(surface: Surface, entry: EntryPoint) {
    this.#surface = surface;
    this.#checker = surface.checker;
    this.#entry = entry;
  }

  /** Prints the entry point's exported types, and its values as members of an object type. */
  lines(): string[] {
    const values = this.#checker.getTypeOfSymbol(this.#entry.module).getProperties();
    for (const each of this.#surface.exported) {
      if (each.entry === this.#entry) this.#declare(each, values.length === 0);
    }
    for (const each of values) {
      const type = this.#checker.getTypeOfSymbol(each);
      const isClass = type.symbol?.flags & ts.SymbolFlags.Class && !isInstance(type);
      this.#lines.push(`${each.name}: ${isClass ? this.#object(type) : this.#type(type)};`);
    }
    return this.#lines;
  }

  #declare({ name, symbol }: Exported, hasOnlyTypes: boolean): void {
    const type = this.#surface.declared(symbol);
    const parameters = ts.getEffectiveTypeParameterDeclarations(
      symbol.declarations!.find((each) =>
        !ts.isVariableDeclaration(each)
      ) as ts.TypeAliasDeclaration,
    ).map((each) => this.#checker.getTypeAtLocation(each));
    const own = name + this.#arguments(parameters);
    const generic = this.#generic(parameters);
    const isClass = Boolean(symbol.flags & ts.SymbolFlags.Class);
    const isAlias = Boolean(symbol.flags & ts.SymbolFlags.TypeAlias);
    const isOwn = (type.aliasSymbol ?? type.symbol ?? symbol) === symbol;
    const text = isClass ? this.#object(type) : isOwn ? this.#shape(type) : this.#type(type);
    // The interfaces of a types-only entry point describe data that programs read.
    const how = isClass || hasOnlyTypes && !isAlias ? "Kept" : type.isUnion() ? "Grown" : "Named";
    this.#lines.push(`type ${name}${generic} = ${how}<now.${own}, ${text}>;`);
    if (!isClass && this.#surface.isAccepted(type)) {
      this.#lines.push(`type Accepts${name}${generic} = Kept<${own}, now.${own}>;`);
    }
  }

  /** Prints a type by its name, if it has one. */
  #type(type: ts.Type): string {
    const exported = this.#surface.exportsOf(type);
    if (exported !== null) {
      const { names, args } = exported;
      const { entry, name } = names.find(({ entry }) => entry === this.#entry) ?? names[0]!;
      // A class is compared by itself, and another entry point's type in that entry point's file.
      const isCurrent = isInstance(type) || type.flags & TypeFlags.Instantiable;
      const start = entry !== this.#entry
        ? `import("${entry.specifier}").`
        : isCurrent
        ? "now."
        : "";
      return start + name + this.#arguments(args);
    }
    if (isGenericUtility(type)) {
      return type.aliasSymbol!.name + this.#arguments(type.aliasTypeArguments!);
    }
    const symbol = isDeclared(type) ? type.symbol : type.aliasSymbol;
    if (symbol === undefined) return this.#shape(type);
    const module = type.flags & TypeFlags.Any && this.#surface.nodeModules.get(symbol.name);
    if (module) return `import("${module}").${symbol.name}`;
    const args = isDeclared(type) ? this.#surface.argumentsOf(type) : type.aliasTypeArguments ?? [];
    if (originOf(symbol) === "global") {
      const name = this.#checker.getFullyQualifiedName(symbol);
      return args.length > 0 && !isDeclared(type)
        ? this.#shape(type)
        : name + this.#arguments(args);
    }
    const isForeign = isDeclared(type) && originOf(symbol) === "package";
    if (isInstance(type) || isForeign || !this.#surface.isAccepted(type)) {
      return `Unexported<"${symbol.name}">`;
    }
    return args.length > 0 ? this.#shape(type) : this.#privateName(type, symbol.name);
  }

  #privateName(type: ts.Type, declared: string): string {
    const known = this.#private.get(type);
    if (known !== undefined) return known;
    let name = `Private${declared}`;
    while ([...this.#private.values()].includes(name)) name += "_";
    this.#private.set(type, name);
    this.#lines.push(`type ${name} = ${this.#shape(type)};`);
    return name;
  }

  /** Prints what a type consists of. */
  #shape(type: ts.Type): string {
    const checker = this.#checker;
    if (type.flags & TypeFlags.Any) {
      // The compiler has another `any` for what it could not resolve, which fails the check.
      return type === checker.getAnyType() ? "DeclaredAny" : "any";
    }
    if (type.flags & TypeFlags.UniqueESSymbol) return "symbol";
    if (type.flags & TypeFlags.TypeParameter) return type.symbol.name;
    if (type.isUnion()) return this.#union(partsOf(type));
    if (type.isIntersection()) {
      return type.types.map((each) => enclosed(this.#type(each))).join(" & ");
    }
    if (type.isIndexType()) return `keyof ${enclosed(this.#type(type.type))}`;
    if (type.flags & TypeFlags.IndexedAccess) {
      const { objectType, indexType } = type as ts.IndexedAccessType;
      return `(${this.#type(objectType)})[${this.#type(indexType)}]`;
    }
    if (type.flags & TypeFlags.Substitution) {
      return this.#type((type as ts.SubstitutionType).baseType);
    }
    if (type.flags & TypeFlags.Conditional || this.#open.has(type)) return "Computed";
    if (!(type.flags & TypeFlags.Object)) return checker.typeToString(type);
    if (checker.isTupleType(type)) return this.#tuple(type as ts.TupleTypeReference);
    this.#open.add(type);
    const text = this.#object(type);
    this.#open.delete(type);
    const isMapped = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Mapped;
    return isMapped && text === "{}" ? "Computed" : text;
  }

  /** Sorts the alternatives, since the compiler's order depends on unrelated code. */
  #union(parts: readonly ts.Type[]): string {
    const texts = new Set(parts.map((each) => this.#type(each)));
    if (texts.has("true") && texts.has("false")) {
      texts.add("boolean").delete("true");
      texts.delete("false");
    }
    const all = [...texts].sort();
    return all.length === 1 ? all[0]! : all.map(enclosed).join(" | ") || "never";
  }

  /** Prints the type of something optional, without the `undefined` that the question mark adds. */
  #optional(type: ts.Type, isExact: boolean): string {
    const isAdded = (each: ts.Type) =>
      each.flags & TypeFlags.Undefined && !(isExact && each === this.#checker.getUndefinedType());
    if (!type.isUnion() || type.aliasSymbol) return isAdded(type) ? "never" : this.#type(type);
    return this.#union(partsOf(type).filter((each) => !isAdded(each)));
  }

  #tuple(type: ts.TupleTypeReference): string {
    const texts = this.#surface.argumentsOf(type).map((each, at) => {
      const flags = type.target.elementFlags[at]!;
      if (flags & ts.ElementFlags.Optional) return `(${this.#optional(each, true)})?`;
      if (flags & ts.ElementFlags.Rest) return `...Array<${this.#type(each)}>`;
      return (flags & ts.ElementFlags.Variadic ? "..." : "") + this.#type(each);
    });
    return `${type.target.readonly ? "readonly " : ""}[${texts.join(", ")}]`;
  }

  /** Prints signatures and members, without `readonly`, which the type checker does not compare. */
  #object(type: ts.Type): string {
    const surface = this.#surface;
    const members = surface.membersOf(type).map((member) => {
      const type = this.#checker.getTypeOfSymbol(member);
      const node = member.valueDeclaration;
      // A number that initializes a field, such as a level, is its value and not its type.
      if (type.isNumberLiteral() && node && ts.isPropertyDeclaration(node) && !node.type) {
        return `${keyOf(member)}: number`;
      }
      return member.flags & ts.SymbolFlags.Optional
        ? `${keyOf(member)}?: ${this.#optional(type, true)}`
        : `${keyOf(member)}: ${this.#type(type)}`;
    }).sort();
    for (const { keyType, type: value } of this.#checker.getIndexInfosOfType(type)) {
      members.push(`[key: ${this.#type(keyType)}]: ${this.#type(value)}`);
    }
    const parts = [
      ...surface.signaturesOf(type, SignatureKind.Call).map((each) => this.#signature(each)),
      ...surface.signaturesOf(type, SignatureKind.Construct)
        .map((each) => `new ${this.#signature(each)}`),
      ...members.length === 0 ? [] : [`{ ${members.join("; ")} }`],
    ];
    return parts.length === 1 ? parts[0]! : parts.map(enclosed).join(" & ") || "{}";
  }

  #signature(signature: ts.Signature): string {
    const checker = this.#checker;
    const args = signature.parameters.map((parameter) => {
      const type = checker.getTypeOfSymbol(parameter);
      const node = parameter.valueDeclaration as ts.ParameterDeclaration | undefined;
      if (node?.dotDotDotToken) return `...${parameter.name}: ${this.#type(type)}`;
      return node && checker.isOptionalParameter(node)
        ? `${parameter.name}?: ${this.#optional(type, false)}`
        : `${parameter.name}: ${this.#type(type)}`;
    });
    const predicate = checker.getTypePredicateOfSignature(signature);
    const result = predicate?.kind === ts.TypePredicateKind.Identifier
      ? `${predicate.parameterName} is ${this.#type(predicate.type)}`
      : this.#type(signature.getReturnType());
    const generic = this.#generic(signature.typeParameters ?? []);
    return `${generic}(${args.join(", ")}) => ${generic && result === "any" ? "Computed" : result}`;
  }

  #generic(parameters: readonly ts.Type[]): string {
    const texts = parameters.map((each) => {
      const [bound, given] = [each.getConstraint(), each.getDefault()];
      const head = each.symbol.name + (bound ? ` extends ${this.#type(bound)}` : "");
      if (given === undefined) return head;
      // Methods are recorded as properties, which are stricter, so a default may miss its bound.
      const isObject = bound !== undefined && (bound.flags & given.flags & TypeFlags.Object) !== 0;
      return `${head} = ${this.#type(given)}${isObject ? ` & ${this.#type(bound)}` : ""}`;
    });
    return texts.length === 0 ? "" : `<${texts.join(", ")}>`;
  }

  #arguments(types: readonly ts.Type[]): string {
    return types.length === 0 ? "" : `<${types.map((each) => this.#type(each)).join(", ")}>`;
  }
}

function keyOf({ name }: ts.Symbol): string {
  const [, wellKnown] = /^__@(\w+)@/.exec(name) ?? [];
  if (wellKnown !== undefined) return `[Symbol.${wellKnown}]`;
  return /^[\w$]+$/.test(name) ? name : JSON.stringify(name);
}

/** Parenthesizes a type where precedence requires it. */
function enclosed(text: string): string {
  let outer = text.replaceAll("=>", "→"), previous;
  do [previous, outer] = [outer, outer.replace(/[({[<][^(){}[\]<>]*[)}\]>]/g, "")]; while (
    outer !== previous
  );
  return /[|&→]/.test(outer) ? `(${text})` : text;
}
