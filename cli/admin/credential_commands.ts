// `felix credential`: access without an identity provider. Rule: a secret is written to a private
// file and never printed.

import { FelixError } from "@felix/client";
import type { Credentials } from "@felix/client";
import type { IssuedCredential } from "@felix/client/admin";
import {
  claimsOf,
  credentialsText,
  parseDevelopment,
  permissionsOf,
  present,
  readCredentials,
} from "@felix/client/internal";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";
import { adminOptions, credentialsFile, setting } from "./access.ts";
import { adminClient, doing, listing, showing } from "./command_forms.ts";

const OUT: FlagTable = {
  out: { takes: "PATH", summary: "file to write; default NAME.credentials.json" },
};

/** The connection settings of a new credential: a credentials file without name and secret. */
type Place = Omit<Credentials, "name" | "secret">;

/** The permissions that the broker with this id needs. */
export function brokerPermissions(node: string): string[] {
  return [`node.manage:node:${node}`, "node.view:cluster:*"];
}

/** Collects this command's addresses, tenant and CA for a new credentials file. */
async function placeOf(call: Call): Promise<Place> {
  const { url, token, caCerts, namespace, ...options } = await adminOptions(call, false);
  const tenant = options.tenant ??
    claimsOf(typeof token === "string" ? token : await token.token())?.["tid"];
  if (typeof tenant !== "string") usageError("no tenant: give --tenant or set FELIX_AUTH_TENANT");
  const own = await ownCredentials(call);
  const caFile = await setting(call, "ca-file");
  return present<Place>({
    tenant,
    namespace,
    controlPlanes: [url].flat(),
    brokers: (await setting(call, "brokers"))?.split(",") ?? own?.brokers ?? [],
    serverName: await setting(call, "server-name") ?? own?.serverName,
    // Fall back to `--ca-file`: brokers use TLS even if the control plane does not.
    ca: caCerts?.join("\n") ?? (caFile === undefined ? undefined : await call.textOf(caFile)) ??
      await developmentCa(call, [url].flat()),
  });
}

/** The CA of the development brokers in this folder, if they use one of these control planes. */
async function developmentCa(call: Call, urls: readonly string[]): Promise<string | undefined> {
  try {
    const { admin, caFile } = parseDevelopment(await call.developmentText() ?? "");
    if (!admin?.urls.some((url) => urls.includes(url))) return undefined;
    return await call.textOf(caFile) ?? undefined;
  } catch {
    // The command does not depend on a development file, which may be absent or of another user.
    return undefined;
  }
}

async function ownCredentials(call: Call): Promise<Credentials | null> {
  const file = await credentialsFile(call);
  return file === undefined ? null : readCredentials(file);
}

async function save(call: Call, file: string, place: Place, issued: IssuedCredential) {
  const { credential: { name, permissions }, secret } = issued;
  const isNamed = await setting(call, "brokers") !== undefined;
  const brokers = isNamed ? place.brokers : [...new Set([...place.brokers, ...issued.brokers])];
  try {
    await call.host.writePrivateFile(file, credentialsText({ name, secret, ...place, brokers }));
  } catch (cause) {
    const message = `${file} cannot be written (${(cause as Error).message}), so the secret is ` +
      `lost: run ${call.offer(["credential", "rotate", name, { out: "FILE" }])}`;
    throw new FelixError("not_saved", { message, operation: "credential", cause });
  }
  const text = `wrote ${file}; keep it secret, and use it with connect({ credentials }) or ` +
    "--credentials";
  call.printLine({ name, permissions, file }, text);
}

async function create(call: Call): Promise<void> {
  const { flags } = call;
  const name = call.args[0]!;
  if (!flags.has("allow") && !flags.has("node")) {
    usageError("name its permissions, as in --allow stream.publish,stream.subscribe:orders");
  }
  const place = await placeOf(call);
  const { tenant, namespace = "default" } = place;
  const permissions = [
    ...flags.all("allow").flatMap((allow) => permissionsOf(allow, tenant, namespace)),
    ...flags.all("node").flatMap(brokerPermissions),
  ];
  const file = flags.text("out") ?? `${name}.credentials.json`;
  if (await call.textOf(file) !== null) usageError(`${file} exists: remove it, or give --out FILE`);
  using admin = await adminClient(call);
  await save(call, file, place, await admin.credentials.create({ name, permissions }));
}

async function rotate(call: Call): Promise<void> {
  const name = call.args[0]!;
  const place = await placeOf(call);
  const isOwn = (await ownCredentials(call))?.name === name;
  const file = call.flags.text("out") ??
    (isOwn ? (await credentialsFile(call))! : `${name}.credentials.json`);
  const before = await call.textOf(file);
  const old = before === null ? null : parsedOrNull(before);
  if (before !== null && (old?.name !== name || old.tenant !== place.tenant)) {
    usageError(`${file} is not the file of credential ${name}: give --out FILE`);
  }
  const namespace = call.flags.text("namespace") ?? old?.namespace ?? place.namespace;
  using admin = await adminClient(call);
  const graceSeconds = call.flags.count("grace-seconds") ?? 0;
  const issued = await admin.credentials.rotate(name, { graceSeconds });
  await save(call, file, present<Place>({ ...place, namespace }), issued);
}

function parsedOrNull(text: string): Partial<Credentials> | null {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

export const CREDENTIAL_COMMANDS: readonly Command[] = [
  {
    name: "credential create",
    takes: "NAME",
    summary: "create a credentials file, which any number of processes can share",
    flags: {
      allow: {
        takes: "ACTIONS:OBJECT",
        summary: "a permission on a stream, cache or RBAC object; may be repeated",
      },
      node: { takes: "NODE", summary: "create it for the broker with this id" },
      ...OUT,
    },
    examples: [
      "credential create shop --allow stream.publish,stream.subscribe:orders",
      "credential create ci --allow ns.manage:namespace:acme/staging",
    ],
    run: create,
  },
  listing({
    name: "credential list",
    summary: "list the tenant's credentials",
    examples: ["credential list"],
    items: "credentials",
    list: (admin) => admin.credentials.list(),
    columns: {
      NAME: ({ name }) => name,
      CREATED: ({ createdAtMillis }) => new Date(createdAtMillis).toISOString().slice(0, 10),
      ALLOWS: ({ permissions: all }) =>
        all.slice(0, 2).join(" ") + (all.length > 2 ? ` and ${all.length - 2} more` : ""),
    },
  }),
  showing({
    name: "credential show",
    takes: "NAME",
    summary: "show a credential, without its secret",
    examples: ["credential show shop"],
    show: (admin, { args }) => admin.credentials.get(args[0]!),
  }),
  {
    name: "credential rotate",
    takes: "NAME",
    summary: "replace a credential's secret, and write its file again",
    flags: {
      "grace-seconds": { takes: "N", summary: "how long the old secret still works; default 0" },
      ...OUT,
    },
    examples: ["credential rotate shop --grace-seconds 3600"],
    run: rotate,
  },
  doing({
    name: "credential delete",
    takes: "NAME",
    summary: "revoke a credential and its tokens",
    examples: ["credential delete shop --yes"],
    question: ({ args }) => `Revoke the credential ${args[0]}?`,
    done: "deleted",
    async run(admin, call) {
      const name = call.args[0]!;
      if ((await ownCredentials(call))?.name === name) {
        usageError(`this command uses ${name} itself: delete it with another credential`);
      }
      await admin.credentials.delete(name);
    },
  }),
];
