// `felix bootstrap` and `felix principal`: create a tenant's first administrators, before any token
// exists. They get cluster-wide permissions only with `--operators`.

import { createHash } from "node:crypto";
import { bootstrap } from "@felix/client/admin";
import type { Policy } from "@felix/client/admin";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { BOOTSTRAP_FLAGS, bootstrapAccess } from "./access.ts";
import { ISSUER_FLAGS, issuerOf } from "./trust_commands.ts";

const OPERATOR = "role:operator";
/** An operator's permissions: managing tenants, brokers and roles (spec/auth.md §11). */
const OPERATOR_POLICIES: readonly Policy[] = [
  "tenant.manage",
  "node.view",
  "node.manage",
  "rbac.view",
  "rbac.policy.manage",
  "rbac.assignment.manage",
].map((action) => ({ subject: OPERATOR, action, object: "cluster:*" }));

async function begin(call: Call): Promise<void> {
  const { args: principals, flags } = call;
  const issuer = flags.text("issuer");
  const operates = flags.has("operators");
  const access = await bootstrapAccess(call);
  await bootstrap({
    ...access,
    spec: {
      displayName: flags.text("display-name") ?? access.tenant,
      idpIssuers: issuer === undefined ? [] : [issuerOf(issuer, flags)],
      initialAdminPrincipals: principals,
      policies: operates ? OPERATOR_POLICIES : [],
      groupings: operates ? principals.map((user) => ({ user, role: OPERATOR })) : [],
    },
  });
  call.printLine({ tenant: access.tenant, done: "initialized" }, `initialized ${access.tenant}`);
}

function printPrincipal(call: Call): Promise<void> {
  const [issuer, subject] = call.args as [string, string];
  if (!URL.canParse(issuer) || issuer.includes("|")) {
    usageError(
      `ISSUER is the \`iss\` of the provider's tokens, a URL, not ${JSON.stringify(issuer)}`,
    );
  }
  const principal = createHash("sha256").update(`${issuer}|${subject}`).digest("hex");
  call.printLine({ principal }, principal);
  return Promise.resolve();
}

export const BOOTSTRAP_COMMANDS: readonly Command[] = [
  {
    name: "principal",
    takes: "ISSUER SUBJECT",
    summary: "print the principal id that policies use for a token's `iss` and `sub`",
    examples: ["principal https://id.example ann"],
    run: printPrincipal,
  },
  {
    name: "bootstrap",
    takes: "PRINCIPAL...",
    summary: "create a tenant's first administrators; repeatable until one logs in",
    flags: {
      issuer: { takes: "URL", summary: "the identity provider that authenticates them" },
      ...ISSUER_FLAGS,
      operators: { summary: "also make them cluster operators, for brokers and other tenants" },
      "display-name": { takes: "TEXT", summary: "human-readable name" },
      ...BOOTSTRAP_FLAGS,
    },
    examples: [
      "bootstrap PRINCIPAL --issuer https://id.example --audiences felix --operators",
    ],
    run: begin,
  },
];
