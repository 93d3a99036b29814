// Schemas for tokens, keys, identity providers and permissions (spec/auth.md §3-§8).

import { z } from "@hono/zod-openapi";
import { ACTIONS } from "../auth/permissions.ts";

/** An externally chosen name: 1 to 1,024 characters, not blank, without control characters. */
export const Text = z.string().min(1).max(1024)
  .refine(
    (text) => text.trim() !== "" && !/\p{Cc}/u.test(text),
    "it is blank or contains a control character",
  );

/** Restrictions on the permissions of a requested token. */
export const NarrowingBody = z.object({
  requested: z.array(z.string()).optional()
    .openapi({ description: "Actions to keep", example: ["stream.publish"] }),
  resources: z.array(z.string()).optional()
    .openapi({ description: "Objects to keep permissions for", example: ["stream:t1/ns/orders"] }),
  permissions: z.array(z.string()).optional()
    .openapi({ description: "Permissions to keep; needs `requested` to be []" }),
  audience: z.string().optional().openapi({ example: "felix-broker" }),
}).openapi("Narrowing");

/** Request to exchange an identity provider's token. */
export const ExchangeBody = NarrowingBody.extend({
  actor_token: z.string().optional()
    .openapi({
      description: "Token for the control plane of a gateway that may act for the caller",
    }),
}).openapi("Exchange");

/** A gateway's request for a delegated token. */
export const DelegateBody = z.object({
  grant_type: z.string()
    .openapi({ example: "urn:ietf:params:oauth:grant-type:token-exchange" }),
  subject_token: z.string().openapi({ description: "The client's token for brokers" }),
  subject_token_type: z.string().optional()
    .openapi({ example: "urn:ietf:params:oauth:token-type:jwt" }),
  permissions: z.array(z.string()).optional().openapi({ description: "Permissions to keep" }),
}).openapi("Delegate");

/** A delegated token. */
export const DelegatedBody = z.object({
  access_token: z.string(),
  issued_token_type: z.literal("urn:ietf:params:oauth:token-type:jwt"),
  token_type: z.literal("Bearer"),
  expires_in: z.number().int(),
}).openapi("DelegatedToken");

export const TokensBody = z.object({
  felix_token: z.string(),
  expires_in: z.number().int(),
  token_type: z.literal("Bearer"),
  refresh_token: z.string(),
  refresh_expires_in: z.number().int(),
}).openapi("Tokens");

export const RefreshBody = z.object({
  refresh_token: z.string(),
  audience: z.string().optional(),
}).openapi("Refresh");

/** Public keys with which brokers verify tokens. */
export const JwksBody = z.object({
  keys: z.array(z.object({
    kty: z.literal("OKP"),
    kid: z.string(),
    alg: z.literal("EdDSA"),
    use: z.literal("sig"),
    crv: z.literal("Ed25519"),
    x: z.string(),
  })).readonly(),
}).openapi("Jwks");

/** Ids of a tenant's signing keys. */
export const KeyNamesBody = z.object({
  current: z.string().openapi({ description: "Id of the active signing key" }),
  verifying: z.array(z.string()),
}).openapi("SigningKeys");

/** An identity provider that a tenant trusts. */
export const IssuerBody = z.object({
  issuer: Text,
  audiences: z.array(Text).readonly(),
  discovery_url: z.string().max(2048).nullable().default(null),
  jwks_url: z.string().max(2048).nullable().default(null),
  claim_mappings: z.object({
    subject_claim: z.string().default("sub"),
    groups_claim: z.string().nullable().default(null),
  }).default({ subject_claim: "sub", groups_claim: null }),
}).openapi("IdpIssuer");

/** A policy: grants a subject an action on an object. */
export const PolicyBody = z.object({
  subject: Text.openapi({ example: "role:app" }),
  object: Text.openapi({ example: "stream:t1/ns/*" }),
  action: z.enum(ACTIONS, `invalid action; use one of ${ACTIONS.join(", ")}`),
}).openapi("Policy");

export const GroupingBody = z.object({
  user: Text.openapi({ example: "p:dev" }),
  role: Text.openapi({ example: "role:app" }),
}).openapi("Grouping");
