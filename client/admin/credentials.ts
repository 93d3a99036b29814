// Credentials of a tenant: secrets that are exchanged for tokens (spec/auth.md §15).

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";
import { checkOptions } from "../internal/option_names.ts";

/** A credential, without its secret. */
export interface CredentialInfo {
  /** The credential's name. Its tokens have the subject `credential:NAME`. */
  readonly name: string;
  /** The permissions granted, such as `stream.publish:stream:t1/default/orders`. */
  readonly permissions: readonly string[];
  /** Subject of the token that created it. */
  readonly createdBy: string;
  /** Creation time, in milliseconds since 1970. */
  readonly createdAtMillis: number;
  /** When its secret was last replaced. */
  readonly rotatedAtMillis?: number;
  /** When the previous secret expires. */
  readonly previousExpiresAtMillis?: number;
}

/** A credential with a new secret. */
export interface IssuedCredential {
  /** The credential. */
  readonly credential: CredentialInfo;
  /** The new secret. It cannot be retrieved again later. */
  readonly secret: string;
  /** Client addresses of the cluster's brokers. */
  readonly brokers: readonly string[];
}

/**
 * Credentials of the tenant. Reading one needs `rbac.view`, and changing one `rbac.policy.manage`,
 * over every object in its permissions.
 */
export interface CredentialAdmin {
  /** Lists the credentials that the token may view, sorted by name. */
  list(): AsyncIterable<CredentialInfo>;
  /** Gets a credential. @throws {AdminError} `not_found` */
  get(name: string): Promise<CredentialInfo>;
  /** Creates a credential. @throws {AdminError} `already_exists`, `forbidden` */
  create(
    spec: { readonly name: string; readonly permissions: readonly string[] },
  ): Promise<IssuedCredential>;
  /** Replaces the secret. The old one works for `graceSeconds` more; default 0. */
  rotate(name: string, options?: { readonly graceSeconds?: number }): Promise<IssuedCredential>;
  /** Revokes a credential and its tokens. @throws {AdminError} `not_found` */
  delete(name: string): Promise<void>;
}

const ALL = "/v1/tenants/{tenant}/credentials";

export function credentialsOver(rest: Rest): CredentialAdmin {
  return {
    list: () => rest.pages(ALL),
    get: async (name) => await rest.get(pathOf(ALL, name)),
    create: async (body) => {
      checkOptions("credentials.create", body, { name: true, permissions: true });
      return await rest.change("POST", ALL, { body });
    },
    rotate: async (name, body = {}) => {
      checkOptions("credentials.rotate", body, { graceSeconds: true });
      return await rest.change("POST", pathOf(ALL, name, "rotate"), { body });
    },
    delete: async (name) => await rest.change("DELETE", pathOf(ALL, name)),
  };
}
