// Caches the targets of a client stream's publishes. Names are decoded and permissions checked once
// per (tenant, namespace, stream); a frame with the same scope as the previous one costs only a
// byte comparison. Created and deleted streams are noticed at the next publish.

import type { PublishFrame } from "@felix/wire";
import type { Stream, StreamRegistry } from "../../core/mod.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { REFUSAL } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import {
  subjectForbidden,
  type SubjectPermissions,
  subjectPermissions,
} from "./subject_permissions.ts";

/** Scopes remembered per client stream. */
const MAX_SCOPES = 256;

/** A stream that one client publishes to, with the result of the permission check. */
export class PublishScope {
  #stream: Stream | undefined;

  constructor(
    readonly streams: StreamRegistry,
    readonly tenant: string,
    readonly namespace: string,
    readonly name: string,
    /** Why this client may not publish to the stream; `null` if it may. */
    readonly refusal: Refusal | null,
    /** The subjects that this client may publish to. */
    readonly subjects: SubjectPermissions,
  ) {}

  /** The stream, if it exists now. */
  stream(): Stream | undefined {
    const known = this.#stream;
    if (known !== undefined && known.active) return known;
    this.#stream = this.streams.find(this.tenant, this.namespace, this.name);
    return this.#stream;
  }
}

/** The Felix streams that one transport stream publishes to, with their permission checks. */
export class PublishScopes {
  readonly #context: BrokerContext;
  readonly #client: ClientInfo;
  readonly #known = new Map<string, PublishScope>();
  #lastBytes: Uint8Array = new Uint8Array(0);
  #last: PublishScope | null = null;

  constructor(context: BrokerContext, client: ClientInfo) {
    this.#context = context;
    this.#client = client;
  }

  ofFrame(frame: PublishFrame): PublishScope {
    const bytes = frame.scope;
    if (this.#last !== null && equal(bytes, this.#lastBytes)) return this.#last;
    const scope = this.ofNames(frame.tenant, frame.namespace, frame.stream);
    this.#lastBytes = bytes.slice();
    this.#last = scope;
    return this.#last;
  }

  ofNames(tenant: string, namespace: string, name: string): PublishScope {
    const key = `${tenant.length}:${tenant}${namespace.length}:${namespace}${name}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const scope = this.#check(tenant, namespace, name);
    if (this.#known.size >= MAX_SCOPES) this.#known.clear();
    this.#known.set(key, scope);
    return scope;
  }

  #check(tenant: string, namespace: string, name: string): PublishScope {
    const context = this.#context;
    const client = this.#client;
    const named = { tenant, namespace, name };
    const subjects = subjectPermissions(context, client.grants, "stream.append", named);
    const refusal = tenant !== client.tenant
      ? REFUSAL.tenantMismatch
      : subjects === false
      ? subjectForbidden(client, "stream.append", named, "")
      : null;
    return new PublishScope(context.catalog.streams, tenant, namespace, name, refusal, subjects);
  }
}

function equal(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let at = a.length - 1; at >= 0; at--) {
    if (a[at] !== b[at]) return false;
  }
  return true;
}
