// Evaluates a token's permissions (spec/auth.md §9.2). A permission is `action:object`, and `*` in
// the object matches any bytes, including `/`. A permission with an unknown action is ignored
// (spec/auth.md §4.2).

import {
  ALL_BROKER_ACTIONS,
  IMPLIED_ACTIONS,
  MANAGE_CLUSTER,
  splitKeys,
  splitPermission,
  VIEW_CLUSTER,
} from "@felix/service";
import { splitFilter, splitSubjects } from "@felix/service/internal";
import type { Grants } from "./grants.ts";
import { groupsOf } from "./object_path.ts";

const KNOWN_ACTIONS: ReadonlySet<string> = new Set(ALL_BROKER_ACTIONS);

const MEMO_ENTRIES = 256;
const MEMO_OBJECT_LENGTH = 512;

export interface GrantClaims {
  readonly tenant: string;
  readonly subject: string;
  readonly expiresAtSeconds: number;
  readonly permissions: readonly string[];
  readonly credentialIds?: readonly string[];
}

export interface ParsedGrants {
  readonly grants: Grants;
  readonly unknown: number;
}

export function grantsFrom(claims: GrantClaims): ParsedGrants {
  const patterns = new Map<string, ObjectPatterns>();
  let unknown = 0;
  for (const permission of claims.permissions) {
    if (permission === VIEW_CLUSTER) continue;
    const [action, object] = splitPermission(permission);
    if (!KNOWN_ACTIONS.has(action) || object === "") {
      unknown++;
      continue;
    }
    const known = patterns.get(action) ?? new ObjectPatterns();
    known.add(action, object);
    patterns.set(action, known);
  }
  return { grants: new TokenGrants(claims, patterns), unknown };
}

/** The grants that follow from the permissions listed in a token. */
export class TokenGrants implements Grants {
  readonly tenant: string;
  readonly subject: string;
  readonly expiresAtSeconds: number;
  readonly credentialIds: readonly string[] | undefined;
  readonly viewsCluster: boolean;
  readonly managesCluster: boolean;
  readonly #patterns: ReadonlyMap<string, ObjectPatterns>;
  readonly #memo = new Map<string, Map<string, boolean>>();

  constructor(claims: GrantClaims, patterns: ReadonlyMap<string, ObjectPatterns>) {
    this.tenant = claims.tenant;
    this.subject = claims.subject;
    this.expiresAtSeconds = claims.expiresAtSeconds;
    this.credentialIds = claims.credentialIds;
    this.viewsCluster = claims.permissions.includes(VIEW_CLUSTER);
    this.managesCluster = claims.permissions.includes(MANAGE_CLUSTER);
    this.#patterns = patterns;
  }

  allows(action: string, object: string): boolean {
    const memo = this.#memo.get(action);
    const known = memo?.get(object);
    if (known !== undefined) return known;
    const allowed = this.#matches(action, object);
    this.#remember(memo, action, object, allowed);
    return allowed;
  }

  allowsGroup(action: "group.consume" | "group.manage", stream: string, group: string): boolean {
    return this.#allowsGroup([action, IMPLIED_ACTIONS[action]], stream, group);
  }

  readsGroup(stream: string, group: string): boolean {
    return this.#allowsGroup(["group.read"], stream, group);
  }

  namesGroups(stream: string): boolean {
    return ["group.consume", "group.manage", "group.read"]
      .some((action) => this.#patterns.get(action)?.reachesInto(groupsOf(stream)));
  }

  /** `actions` is the requested action, followed by any broader action that implies it. */
  #allowsGroup(actions: readonly [string, ...string[]], stream: string, group: string): boolean {
    const [action] = actions;
    const groups = groupsOf(stream);
    if (this.allows(action, groups + group)) return true;
    const namesGroups = actions.some((each) => this.#patterns.get(each)?.reachesInto(groups));
    return !namesGroups && this.allows(action, `stream:${stream}`);
  }

  keysOf(action: string, cache: string): readonly string[] {
    return this.#patterns.get(action)?.keys.get(`cache:${cache}`) ?? [];
  }

  subjectsOf(action: "stream.read" | "stream.append", stream: string): readonly string[] {
    return [action, IMPLIED_ACTIONS[action]]
      .flatMap((each) => this.#patterns.get(each)?.keys.get(`stream:${stream}`) ?? []);
  }

  filtersOf(action: "stream.read" | "stream.append", stream: string): readonly string[] {
    return [action, IMPLIED_ACTIONS[action]]
      .flatMap((each) => this.#patterns.get(each)?.filters.get(`stream:${stream}`) ?? []);
  }

  sees(kind: "stream" | "cache", name: string): boolean {
    return this.#sees(kind, name, null);
  }

  onlyCreates(stream: string): boolean {
    return this.sees("stream", stream) && !this.#sees("stream", stream, "stream.create");
  }

  #sees(kind: "stream" | "cache", name: string, ignoredAction: string | null): boolean {
    for (const [action, patterns] of this.#patterns) {
      if (action === ignoredAction) continue;
      if (patterns.matches(`${kind}:${name}`)) return true;
      if (patterns.keys.has(`${kind}:${name}`)) return true;
      if (patterns.filters.has(`${kind}:${name}`)) return true;
      if (kind === "stream" && patterns.reachesInto(groupsOf(name))) return true;
    }
    return false;
  }

  #matches(action: string, object: string): boolean {
    if (this.#patterns.get(action)?.matches(object)) return true;
    const broader = action in IMPLIED_ACTIONS
      ? IMPLIED_ACTIONS[action as keyof typeof IMPLIED_ACTIONS]
      : undefined;
    return broader !== undefined && (this.#patterns.get(broader)?.matches(object) ?? false);
  }

  #remember(
    memo: Map<string, boolean> | undefined,
    action: string,
    object: string,
    allowed: boolean,
  ): void {
    if (object.length > MEMO_OBJECT_LENGTH || !KNOWN_ACTIONS.has(action)) return;
    const table = memo ?? new Map<string, boolean>();
    if (memo === undefined) this.#memo.set(action, table);
    if (table.size >= MEMO_ENTRIES) table.clear();
    table.set(object, allowed);
  }
}

/** The object patterns on which one action is granted. */
class ObjectPatterns {
  /** Granted keys and prefixes by cache or stream, whose name is compared without wildcards. */
  readonly keys = new Map<string, string[]>();
  /** Granted subject filters by stream. */
  readonly filters = new Map<string, string[]>();
  readonly #exact = new Set<string>();
  /** Patterns with wildcards, each split at its `*`s into two or more literal pieces. */
  readonly #globs: string[][] = [];

  add(action: string, pattern: string): void {
    const onFilter = splitFilter(`${action}:${pattern}`);
    if (onFilter !== null) {
      const [, stream] = splitPermission(onFilter[0]);
      this.filters.set(stream, [...this.filters.get(stream) ?? [], onFilter[1]]);
      return;
    }
    if (pattern.includes("*")) this.#globs.push(pattern.split("*"));
    else this.#exact.add(pattern);
    const subjects = splitSubjects(`${action}:${pattern}`);
    const [whole, keys] = subjects === null
      ? splitKeys(pattern)
      : [splitPermission(subjects[0])[1], subjects[1]];
    if (keys !== null) this.keys.set(whole, [...this.keys.get(whole) ?? [], keys]);
  }

  /**
   * Whether a granted pattern could match an object that begins with `prefix`. Only patterns of the
   * same kind (the part before `:`, such as `group`) count.
   */
  reachesInto(prefix: string): boolean {
    const kind = prefix.slice(0, prefix.indexOf(":") + 1);
    for (const object of this.#exact) if (object.startsWith(prefix)) return true;
    return this.#globs.some(([first = ""]) =>
      first.startsWith(kind) && (first.startsWith(prefix) || prefix.startsWith(first))
    );
  }

  matches(object: string): boolean {
    return this.#exact.has(object) || this.#globs.some((pieces) => matchesPieces(pieces, object));
  }
}

/**
 * Whether a pattern, split at each `*`, matches `text`: the first piece must match at the start,
 * the last at the end, and the others at their leftmost positions in between. Pattern and text are
 * well-formed Unicode, so comparing UTF-16 units is equivalent to comparing UTF-8 bytes.
 */
export function matchesPieces(pieces: readonly string[], text: string): boolean {
  const first = pieces[0]!;
  const last = pieces[pieces.length - 1]!;
  const end = text.length - last.length;
  if (first.length > end || !text.startsWith(first) || !text.endsWith(last)) return false;
  let from = first.length;
  for (let index = 1; index < pieces.length - 1; index++) {
    const piece = pieces[index]!;
    const found = text.indexOf(piece, from);
    if (found < 0 || found + piece.length > end) return false;
    from = found + piece.length;
  }
  return true;
}
