// Prints types from `deno doc --json` as one-line TypeScript. Methods become function-typed
// properties, because method parameters are bivariant and a new required one would go unnoticed.

/** A `deno doc` node; its members depend on its `kind`. */
// deno-lint-ignore no-explicit-any
export type Described = any;

/** Returns the text for a referenced name; `resolution` is `null` for a value. */
export type NameText = (name: string, resolution: Described) => string;

export class TypeText {
  readonly #name: NameText;

  constructor(name: NameText) {
    this.#name = name;
  }

  type(node: Described): string {
    if (node === undefined || node === null) return "any";
    const { kind, value } = node;
    const each = (nodes: readonly Described[]) => nodes.map((part) => this.type(part));
    switch (kind) {
      case "keyword":
        return value;
      case "literal":
        return literal(value);
      case "typeRef":
        return this.#reference(value);
      case "union":
      case "intersection":
        return each(value).map(enclosed).join(kind === "union" ? " | " : " & ");
      case "array":
        return `${enclosed(this.type(value))}[]`;
      case "tuple":
        return `[${each(value).join(", ")}]`;
      case "typeOperator":
        if (value.operator === "readonly") return `readonly ${this.type(value.tsType)}`;
        return `${value.operator} ${enclosed(this.type(value.tsType))}`;
      case "parenthesized":
        return `(${this.type(value)})`;
      case "rest":
        return `...${this.type(value)}`;
      case "optional":
        return `${enclosed(this.type(value))}?`;
      // Computed types are not compared.
      case "mapped":
      case "conditional":
      case "this":
        return "any";
      case "typeQuery": {
        const name = this.#name(value, null);
        return name === "any" ? name : `typeof ${name}`;
      }
      case "indexedAccess":
        return `(${this.type(value.objType)})[${this.type(value.indexType)}]`;
      case "fnOrConstructor":
        return this.signature({ ...value, returnType: value.tsType }, value.constructor);
      case "typeLiteral":
        return this.members(value);
      case "typePredicate":
        return `${value.param.name ?? "this"} is ${this.type(value.type)}`;
      default:
        throw new TypeError(`a type of kind ${kind}: ${JSON.stringify(node).slice(0, 200)}`);
    }
  }

  /** Prints a function signature as a function type. */
  signature({ typeParams, params, returnType }: Described, isConstructor = false): string {
    const args = params.map((param: Described, at: number) => this.#parameter(param, at));
    const start = isConstructor ? "new " : "";
    // Print an unknown bound as `extends never`: `extends any` would require the function to accept
    // every type.
    const generic = this.generic(typeParams).replaceAll(/ extends any(?=[,>])/g, " extends never");
    return `${start}${generic}(${args.join(", ")}) => ${this.type(returnType)}`;
  }

  /** Prints a function's overloads as an intersection of function types. */
  overloaded(declared: readonly Described[]): string {
    const texts = declared.map((each) => this.signature(each));
    return texts.length === 1 ? texts[0]! : texts.map((text) => `(${text})`).join(" & ");
  }

  /** Prints type parameters with their bounds; "" if there are none. */
  generic(parameters: readonly Described[] = []): string {
    if (parameters.length === 0) return "";
    const texts = parameters.map(({ name, constraint, default: given }) =>
      name + (constraint ? ` extends ${this.type(constraint)}` : "") +
      (given ? ` = ${this.type(given)}` : "")
    );
    return `<${texts.join(", ")}>`;
  }

  /** Renders the members of an interface, a class or its instances as text in braces. */
  members({ properties = [], methods = [], callSignatures = [], indexSignatures = [] }: Described) {
    const signatures = new Map<string, Described[]>();
    const texts: string[] = [];
    for (const { name, optional, tsType } of properties) {
      texts.push(member(name, this.type(tsType), optional));
    }
    for (const method of methods) {
      const { name, kind, optional, functionDef = method } = method;
      if (kind === "getter") texts.push(member(name, this.type(functionDef.returnType)));
      else if (kind !== "setter") {
        signatures.set(name, [...signatures.get(name) ?? [], { ...functionDef, optional }]);
      }
    }
    for (const [name, overloads] of signatures) {
      texts.push(member(name, this.overloaded(overloads), overloads[0].optional));
    }
    for (const each of callSignatures) texts.push(this.signature(each).replace(") =>", "):"));
    for (const { params: [key], tsType } of indexSignatures) {
      texts.push(`[${key.name}: ${this.type(key.tsType)}]: ${this.type(tsType)}`);
    }
    return texts.length === 0 ? "object" : `{ ${texts.join("; ")} }`;
  }

  #reference({ typeName, typeParams = [], resolution }: Described): string {
    const args = typeParams.map((each: Described) => this.type(each));
    const isGiven = resolution === undefined || resolution.kind === "typeParam";
    const name = isGiven ? typeName : this.#name(typeName, resolution);
    if (name === "Parameters" && args[0].startsWith("(any)")) return "any[]";
    return name === "any" || args.length === 0 ? name : `${name}<${args.join(", ")}>`;
  }

  #parameter(param: Described, at: number): string {
    if (param.kind === "rest") {
      return `...${param.arg.name}: ${this.type(param.tsType ?? param.arg.tsType)}`;
    }
    const { name = `argument${at}`, optional, tsType } = param.kind === "assign"
      ? { ...param.left, optional: true }
      : param;
    return `${name}${optional ? "?" : ""}: ${this.type(tsType)}`;
  }
}

/** Prints a member without `readonly`, which the type checker does not compare. */
function member(name: string, type: string, optional = false): string {
  const isPlain = /^([\w$]+|\[.*\])$/.test(name);
  return `${isPlain ? name : JSON.stringify(name)}${optional ? "?" : ""}: ${type}`;
}

function literal(value: Described): string {
  if (value.kind === "string") return JSON.stringify(value.string);
  if (value.kind === "number") return String(value.number);
  if (value.kind === "boolean") return String(value.boolean);
  if (value.kind === "bigInt") return `${value.string}n`;
  return "string";
}

/** Parenthesizes a type where precedence requires it. */
function enclosed(text: string): string {
  return / (?:\||&|=>) |^(?:readonly|keyof) /.test(text) && !/^[({][^(){}]*[)}]$/.test(text)
    ? `(${text})`
    : text;
}
