// The exported types of a checkout, and which types it accepts: those that a program can pass to a
// function, method or constructor, at any depth, or return from a callback that it passes.

import ts from "typescript";
import { type Compiled, type EntryPoint, originOf } from "./compiled.ts";

/** A type under one of the names by which it is exported. */
export interface Exported {
  readonly entry: EntryPoint;
  readonly name: string;
  readonly symbol: ts.Symbol;
}

const DECLARED = ts.SymbolFlags.Class | ts.SymbolFlags.Interface;

export class Surface {
  readonly checker: ts.TypeChecker;
  readonly nodeModules: Compiled["nodeModules"];
  readonly exported: readonly Exported[];
  readonly #byType: ReadonlyMap<ts.Type, Exported[]>;
  readonly #accepted = new Set<ts.Type>();
  readonly #given = new Set<ts.Type>();

  constructor({ checker, entries, nodeModules }: Compiled) {
    this.nodeModules = nodeModules;
    this.checker = checker;
    this.exported = entries.flatMap((entry) =>
      checker.getExportsOfModule(entry.module).map((each) => ({
        entry,
        name: each.name,
        symbol: each.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each,
      }))
    ).filter(({ symbol }) => symbol.flags & ts.SymbolFlags.Type);
    this.#byType = Map.groupBy(this.exported, ({ symbol }) => this.declared(symbol));
    for (const { module } of entries) this.#visitParts(checker.getTypeOfSymbol(module), false);
    // Programs call the methods of classes, and of the types that no exported value leads to.
    const types = [...this.#byType.keys()];
    for (const type of types.filter(isInstance)) this.#visitParts(type, false);
    for (const type of types.filter((each) => !this.isAccepted(each))) this.#visit(type, false);
  }

  declared(symbol: ts.Symbol): ts.Type {
    return this.checker.getDeclaredTypeOfSymbol(symbol);
  }

  isAccepted(type: ts.Type): boolean {
    return this.#accepted.has(type);
  }

  /** The exports that name a type, and the type arguments that they then need. */
  exportsOf(type: ts.Type): { names: readonly Exported[]; args: readonly ts.Type[] } | null {
    if (!(type.flags & ts.TypeFlags.StructuredOrInstantiable)) return null;
    const candidates: [ts.Type | undefined, readonly ts.Type[]][] = [
      [type.aliasSymbol && this.declared(type.aliasSymbol), type.aliasTypeArguments ?? []],
      [isDeclared(type) ? this.declared(type.symbol) : undefined, this.argumentsOf(type)],
    ];
    for (const [generic, args] of candidates) {
      const names = generic && this.#byType.get(generic);
      const same = names?.filter(({ symbol }) => [type.aliasSymbol, type.symbol].includes(symbol));
      if (same?.length) return { names: same, args };
    }
    // The compiler keeps no name on a union such as `keyof typeof TABLE`.
    const names = type.isUnion() && !type.aliasSymbol && this.#byType.get(type);
    return names && !(type.flags & ts.TypeFlags.Boolean) ? { names, args: [] } : null;
  }

  /** The type arguments of an interface, a class, an array or a tuple. */
  argumentsOf(type: ts.Type): readonly ts.Type[] {
    if (!((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference)) return [];
    if (!(type.flags & ts.TypeFlags.Object)) return [];
    const reference = type as ts.TypeReference;
    const count = reference.target.typeParameters?.length ?? 0;
    return this.checker.getTypeArguments(reference).slice(0, count);
  }

  /** The members that a program can name. */
  membersOf(type: ts.Type): ts.Symbol[] {
    return this.checker.getPropertiesOfType(type).filter((member) =>
      !(member.flags & ts.SymbolFlags.Prototype) && isPublic(member.valueDeclaration) &&
      !(type.symbol?.flags & ts.SymbolFlags.Class && originOf(member) !== "felix")
    );
  }

  signaturesOf(type: ts.Type, kind: ts.SignatureKind): ts.Signature[] {
    return this.checker.getSignaturesOfType(type, kind).filter((each) =>
      isPublic(each.declaration)
    );
  }

  #visit(type: ts.Type, isAccepted: boolean): void {
    const seen = isAccepted ? this.#accepted : this.#given;
    if (seen.has(type)) return;
    seen.add(type);
    const exported = this.exportsOf(type);
    const args = exported?.args ?? this.argumentsOf(type);
    for (const each of args) this.#visit(each, isAccepted);
    const generic = exported && this.declared(exported.names[0]!.symbol);
    if (generic && generic !== type) return this.#visit(generic, isAccepted);
    if (isInstance(type) || isDeclared(type) && originOf(type.symbol) !== "felix") return;
    if (!this.checker.isTupleType(type)) this.#visitParts(type, isAccepted);
  }

  #visitParts(type: ts.Type, isAccepted: boolean): void {
    const { checker } = this;
    if (type.isUnionOrIntersection()) {
      for (const each of partsOf(type)) this.#visit(each, isAccepted);
    } else if (type.flags & ts.TypeFlags.TypeParameter) {
      const bound = type.getConstraint();
      if (bound !== undefined) this.#visit(bound, isAccepted);
    } else if (isGenericUtility(type)) {
      for (const each of type.aliasTypeArguments!) this.#visit(each, isAccepted);
    } else if (type.flags & ts.TypeFlags.Object) {
      const members = this.membersOf(type).map((each) => checker.getTypeOfSymbol(each));
      const indexed = checker.getIndexInfosOfType(type).map((each) => each.type);
      for (const each of [...members, ...indexed]) this.#visit(each, isAccepted);
      for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
        for (const signature of this.signaturesOf(type, kind)) {
          this.#visit(signature.getReturnType(), isAccepted);
          for (const each of signature.parameters) {
            this.#visit(checker.getTypeOfSymbol(each), !isAccepted);
          }
        }
      }
    }
  }
}

/** Whether a type is an interface or the instances of a class, which have a name of their own. */
export function isDeclared(type: ts.Type): boolean {
  return Boolean(type.flags & ts.TypeFlags.Object && type.symbol?.flags & DECLARED) &&
    !((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Anonymous);
}

/** Whether a type is that of a class's instances, which programs do not write by hand. */
export function isInstance(type: ts.Type): boolean {
  return isDeclared(type) && Boolean(type.symbol.flags & ts.SymbolFlags.Class);
}

/** Whether a type is one like `Partial<T>`, whose members depend on a type parameter. */
export function isGenericUtility(type: ts.Type): boolean {
  const isOpen = (each: ts.Type): boolean =>
    Boolean(each.flags & ts.TypeFlags.Instantiable) ||
    each.isUnionOrIntersection() && each.types.some(isOpen);
  return originOf(type.aliasSymbol) === "global" && (type.aliasTypeArguments ?? []).some(isOpen);
}

/** The parts of a union or intersection as they were written, with nested unions still whole. */
export function partsOf(type: ts.UnionOrIntersectionType): readonly ts.Type[] {
  const { origin } = type as { origin?: ts.Type };
  return origin?.isUnion() ? origin.types : type.types;
}

function isPublic(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined) return true;
  const name = ts.getNameOfDeclaration(declaration);
  return !(name && ts.isPrivateIdentifier(name)) &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier);
}
