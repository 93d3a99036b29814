// Matches record keys against subject filters (spec/semantics.md §4.10). Pure. A lookup reads the
// key in place, allocates nothing, and visits only the branches that match it.

const DOT = 0x2e;
const utf8 = new TextEncoder();

/** The filters that begin with the same tokens. */
class Branch<Value> {
  /** The branches for literal tokens, by the token's hash. */
  literals: Map<number, Branch<Value>> | null = null;
  /** The branch for the token `*`. */
  any: Branch<Value> | null = null;
  /** The branch for the token `>`. */
  rest: Branch<Value> | null = null;
  /** Another literal branch of the same parent whose token has the same hash. */
  sibling: Branch<Value> | null = null;
  /** The values of the filters that end here. */
  values: Value[] = [];

  /** `token` has one character for each byte of the token's UTF-8. */
  constructor(readonly token: string) {}

  get isEmpty(): boolean {
    return this.values.length === 0 && !this.literals?.size && !this.any && !this.rest;
  }

  /** The branch for the literal token in `key[start, end)`. */
  literal(key: Uint8Array, start: number, end: number, hash: number): Branch<Value> | null {
    let branch = this.literals?.get(hash) ?? null;
    while (branch !== null && !isToken(branch.token, key, start, end)) branch = branch.sibling;
    return branch;
  }

  /** The branch for a filter's token, which is created if there is none. */
  child(token: string): Branch<Value> {
    if (token === "*") return this.any ??= new Branch(token);
    if (token === ">") return this.rest ??= new Branch(token);
    const bytes = utf8.encode(token);
    const hash = hashOf(bytes, 0, bytes.length);
    const known = this.literal(bytes, 0, bytes.length, hash);
    if (known !== null) return known;
    const branch = new Branch<Value>(String.fromCharCode(...bytes));
    this.literals ??= new Map();
    branch.sibling = this.literals.get(hash) ?? null;
    this.literals.set(hash, branch);
    return branch;
  }

  /** Removes `branch`, which `child(token)` returned. */
  removeChild(token: string, branch: Branch<Value>): void {
    if (token === "*") {
      this.any = null;
      return;
    }
    if (token === ">") {
      this.rest = null;
      return;
    }
    const bytes = utf8.encode(token);
    const hash = hashOf(bytes, 0, bytes.length);
    let before = this.literals!.get(hash)!;
    if (before !== branch) {
      while (before.sibling !== branch) before = before.sibling!;
      before.sibling = branch.sibling;
    } else if (branch.sibling !== null) this.literals!.set(hash, branch.sibling);
    else this.literals!.delete(hash);
  }
}

/** Valid subject filters, each with one or more values. */
export class SubjectTree<Value> {
  readonly #root = new Branch<Value>("");

  get isEmpty(): boolean {
    return this.#root.isEmpty;
  }

  add(filter: string, value: Value): void {
    let branch = this.#root;
    for (const token of filter.split(".")) branch = branch.child(token);
    branch.values.push(value);
  }

  /** Undoes one `add`, and frees the branches that only it needed. */
  remove(filter: string, value: Value): void {
    const tokens = filter.split(".");
    const path = [this.#root];
    for (const token of tokens) path.push(path.at(-1)!.child(token));
    const { values } = path.at(-1)!;
    values.splice(values.indexOf(value), 1);
    for (let depth = tokens.length; depth > 0 && path[depth]!.isEmpty; depth--) {
      path[depth - 1]!.removeChild(tokens[depth - 1]!, path[depth]!);
    }
  }

  /** Calls `visit` with the value of each filter that matches the key in `key[start, end)`. */
  match(key: Uint8Array, start: number, end: number, visit: (value: Value) => void): void {
    descend(this.#root, key, start, end, visit);
  }
}

function descend<Value>(
  branch: Branch<Value>,
  key: Uint8Array,
  start: number,
  end: number,
  visit: (value: Value) => void,
): void {
  if (start > end) return visitAll(branch, visit);
  let dot = start;
  while (dot < end && key[dot] !== DOT) dot++;
  if (dot === start) return;
  const { literals, any, rest } = branch;
  if (rest !== null && !hasEmptyToken(key, dot, end)) visitAll(rest, visit);
  if (any !== null) descend(any, key, dot + 1, end, visit);
  const literal = literals && branch.literal(key, start, dot, hashOf(key, start, dot));
  if (literal !== null) descend(literal, key, dot + 1, end, visit);
}

function visitAll<Value>({ values }: Branch<Value>, visit: (value: Value) => void): void {
  for (let at = 0; at < values.length; at++) visit(values[at]!);
}

/** Whether a dot in `key[from, end)` is followed by another dot, or by nothing. */
function hasEmptyToken(key: Uint8Array, from: number, end: number): boolean {
  for (let at = from; at < end; at++) {
    if (key[at] === DOT && (at + 1 === end || key[at + 1] === DOT)) return true;
  }
  return false;
}

function isToken(token: string, key: Uint8Array, start: number, end: number): boolean {
  if (token.length !== end - start) return false;
  for (let at = start; at < end; at++) if (key[at] !== token.charCodeAt(at - start)) return false;
  return true;
}

/** FNV-1a, cut to 30 bits so that V8 stores it without allocating. */
function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return hash >>> 2;
}
