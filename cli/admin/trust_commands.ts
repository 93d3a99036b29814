// `felix key` and `felix issuer`: a tenant's signing keys and trusted identity providers.

import type { IdpIssuer } from "@felix/client/admin";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import type { FlagTable, FlagValues } from "../flags.ts";
import { doing, listing, showing } from "./command_forms.ts";

export const ISSUER_FLAGS: FlagTable = {
  audiences: { takes: "NAMES", summary: "accepted token audiences, comma-separated" },
  "discovery-url": { takes: "URL", summary: "OIDC discovery URL, if not the standard one" },
  "jwks-url": { takes: "URL", summary: "JWKS URL, instead of discovery" },
  "subject-claim": { takes: "CLAIM", summary: "claim that identifies the user; default sub" },
  "groups-claim": { takes: "CLAIM", summary: "claim that lists the user's groups" },
};

/** An identity provider as flags describe it. @throws {InvalidArgumentError} */
export function issuerOf(issuer: string, flags: FlagValues): IdpIssuer {
  const audiences = flags.text("audiences") ??
    usageError("name the accepted token audiences with --audiences");
  return {
    issuer,
    audiences: audiences.split(","),
    discoveryUrl: flags.text("discovery-url") ?? null,
    jwksUrl: flags.text("jwks-url") ?? null,
    claimMappings: {
      subjectClaim: flags.text("subject-claim") ?? "sub",
      groupsClaim: flags.text("groups-claim") ?? null,
    },
  };
}

const KEY_COMMANDS: readonly Command[] = [
  listing({
    name: "key list",
    summary: "list the tenant's token signing keys",
    examples: ["key list"],
    items: "keys",
    list: (admin) => admin.keys.list(),
    columns: { KEY: ({ kid }) => kid, SIGNS: ({ signs }) => signs },
  }),
  showing({
    name: "key create",
    summary: "publish a new key that does not sign yet",
    examples: ["key create"],
    show: (admin) => admin.keys.stage(),
  }),
  doing({
    name: "key activate",
    takes: "KEY",
    summary: "start signing with a published key; wait until brokers have loaded it",
    examples: ["key activate k2"],
    done: "activated",
    run: (admin, { args }) => admin.keys.activate(args[0]!),
  }),
  doing({
    name: "key delete",
    takes: "KEY",
    summary: "remove a key that does not sign",
    examples: ["key delete k1 --yes"],
    question: ({ args }) => `Remove the key ${args[0]}? Tokens that it signed become invalid.`,
    done: "retired",
    run: (admin, { args }) => admin.keys.retire(args[0]!),
  }),
];

const ISSUER_COMMANDS: readonly Command[] = [
  listing({
    name: "issuer list",
    summary: "list the identity providers that the tenant trusts",
    examples: ["issuer list"],
    items: "issuers",
    list: (admin) => admin.idp.list(),
    columns: {
      ISSUER: ({ issuer }) => issuer,
      AUDIENCES: ({ audiences }) => audiences,
      GROUPS: ({ claimMappings }) => claimMappings?.groupsClaim,
    },
  }),
  doing({
    name: "issuer create",
    aliases: ["issuer update"],
    takes: "ISSUER",
    summary: "add a trusted identity provider, or replace its settings",
    flags: ISSUER_FLAGS,
    examples: ["issuer create https://id.example --audiences felix --groups-claim groups"],
    done: "trusted",
    run: (admin, { args, flags }) => admin.idp.put(issuerOf(args[0]!, flags)),
  }),
  doing({
    name: "issuer delete",
    takes: "ISSUER",
    summary: "stop trusting an identity provider",
    examples: ["issuer delete https://id.example --yes"],
    question: ({ args }) => `Stop accepting tokens from ${args[0]}?`,
    done: "deleted",
    run: (admin, { args }) => admin.idp.delete(args[0]!),
  }),
];

export const TRUST_COMMANDS: readonly Command[] = [...KEY_COMMANDS, ...ISSUER_COMMANDS];
