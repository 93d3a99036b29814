// A line of the audit log (spec/auth.md §13).

export type AuditEventName =
  | `${"tenant" | "namespace" | "stream" | "cache"}.${"create" | "delete"}`
  | `${"stream" | "cache" | "node"}.patch`
  | `token.${"exchange" | "refresh" | "replay" | "delegate" | "dev" | "credential" | "user"}`
  | `credential.${"create" | "rotate" | "delete"}`
  | `rbac.${"policy" | "grouping"}.${"add" | "remove"}`
  | `idp.${"upsert" | "delete"}`
  | `key.${"stage" | "activate" | "retire"}`
  | `node.${"register" | "drain" | "deregister" | "delete" | "adopt" | "evict"}`
  | "member.remove"
  | `move.${"start" | "cancel"}`
  | `placement.${"pause" | "resume" | "abandon"}`
  | `bridge.${"add" | "remove"}`
  | `restore.${"entries" | "begin" | "finish"}`
  | "backup.complete"
  | "backup.export"
  | "setting.patch"
  | "auth.refused"
  | "bootstrap.initialize"
  | "fleet.finalize"
  | "refresh.revoke"
  | "resources.create";

export interface AuditEvent {
  /** Time of the event, in RFC 3339 format. */
  readonly ts: string;
  readonly event: AuditEventName;
  readonly outcome: "ok" | "refused" | "error";
  readonly reason?: string;
  readonly tenant?: string;
  readonly principal?: string;
  readonly object?: string;
  readonly action?: string;
  /** Address of the caller. */
  readonly remote?: string;
  /** Method and path. */
  readonly request: string;
  readonly status: number;
  /** Refusal events with the same reason that rate limiting dropped before this event. */
  readonly dropped?: number;
}
