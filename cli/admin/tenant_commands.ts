// `felix tenant` and `felix namespace`.

import { AdminError } from "@felix/client/admin";
import type { FlagTable } from "../flags.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { CONTROL_PLANE_FILE } from "./access.ts";
import { doing, listing, showing } from "./command_forms.ts";

const DISPLAY_NAME: FlagTable = {
  "display-name": { takes: "TEXT", summary: "human-readable name" },
};

function displayName({ flags }: Call): { displayName?: string } {
  const text = flags.text("display-name");
  return text === undefined ? {} : { displayName: text };
}

const TENANT_COMMANDS: readonly Command[] = [
  listing({
    name: "tenant list",
    summary: "list tenants",
    examples: ["tenant list"],
    items: "tenants",
    list: (admin) => admin.tenants.list(),
    columns: { TENANT: ({ tenant }) => tenant, NAME: ({ displayName }) => displayName },
  }),
  showing({
    name: "tenant show",
    takes: "TENANT",
    summary: "show a tenant",
    examples: ["tenant show acme"],
    show: (admin, { args }) => admin.tenants.get(args[0]!),
  }),
  showing({
    name: "tenant create",
    takes: "TENANT",
    summary: "create a tenant and its token signing key",
    flags: DISPLAY_NAME,
    examples: ["tenant create acme --display-name Acme"],
    show: (admin, call) => admin.tenants.create({ tenant: call.args[0]!, ...displayName(call) }),
  }),
  doing({
    name: "tenant delete",
    takes: "TENANT",
    summary: "delete a tenant and everything in it",
    examples: ["tenant delete acme --yes"],
    question: ({ args }) => `Delete the tenant ${args[0]} and everything in it?`,
    within: ({ args }) => ({ tenant: args[0]!, namespace: null }),
    done: "deleted",
    run: (admin, { args }) => admin.tenants.delete(args[0]!),
  }),
];

const NAMESPACE_COMMANDS: readonly Command[] = [
  listing({
    name: "namespace list",
    summary: "list the tenant's namespaces",
    examples: ["namespace list"],
    items: "namespaces",
    list: (admin) => admin.namespaces.list(),
    columns: { NAMESPACE: ({ namespace }) => namespace, NAME: ({ displayName }) => displayName },
  }),
  showing({
    name: "namespace show",
    takes: "NAMESPACE",
    summary: "show a namespace",
    examples: ["namespace show default"],
    show: (admin, { args }) => admin.namespaces.get(args[0]!),
  }),
  showing({
    name: "namespace create",
    takes: "NAMESPACE",
    summary: "create a namespace",
    flags: DISPLAY_NAME,
    examples: ["namespace create default"],
    async show(admin, call) {
      const namespace = call.args[0]!;
      try {
        return await admin.namespaces.create({ namespace, ...displayName(call) });
      } catch (error) {
        // A development broker creates `default`, which a script for a cluster creates too.
        const exists = error instanceof AdminError && error.status === 409;
        if (!exists || namespace !== "default") throw error;
        if (await call.textOf(CONTROL_PLANE_FILE) === null) throw error;
        return await admin.namespaces.get(namespace);
      }
    },
  }),
  doing({
    name: "namespace delete",
    takes: "NAMESPACE",
    summary: "delete a namespace with its streams and caches",
    examples: ["namespace delete spare --yes"],
    question: ({ args }) => `Delete the namespace ${args[0]} with its streams and caches?`,
    done: "deleted",
    run: (admin, { args }) => admin.namespaces.delete(args[0]!),
  }),
];

export const TENANCY_COMMANDS: readonly Command[] = [...TENANT_COMMANDS, ...NAMESPACE_COMMANDS];
