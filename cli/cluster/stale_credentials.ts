// Credentials files that no longer list the cluster's machines (spec/operations.md §16). A client
// can start only while a machine in its file is running, and only a rotation writes the file again.

import { dirname, join } from "node:path";
import type { AdminClient, CredentialInfo } from "@felix/client/admin";
import { readCredentials } from "@felix/client/internal";
import { setting } from "../admin/access.ts";
import type { Call } from "../call.ts";
import { visible } from "../output/visible_text.ts";
import type { AdminDirectory } from "./admin_directory.ts";

/** In the administrator's directory: the secrets issued while the cluster had one machine. */
const FILE = "single-machine-credentials.txt";

/** The tenant's credentials whose files `cluster add` and `cluster remove` do not update. */
export async function otherCredentials(
  admin: AdminClient,
  { file }: AdminDirectory,
): Promise<CredentialInfo[]> {
  const own = readCredentials(file).name;
  const all = await Array.fromAsync(admin.credentials.list());
  return all.filter(({ name }) => name !== own && !/^node-\d+$/.test(name));
}

/** Names `credentials`, with `problem` and the command that replaces their files. */
export function staleNote(
  call: Call,
  credentials: readonly CredentialInfo[],
  problem: (names: string) => string,
): string {
  if (credentials.length === 0) return "";
  const names = visible(credentials.map(({ name }) => name).join(", "));
  const rotate = call.offer(["credential", "rotate", "NAME", { "grace-seconds": 3600 }]);
  return `${problem(names)}, so replace each:\n\n  ${rotate}\n\n`;
}

/** Warns if addresses are set that take the place of the file's, also in rotated files. */
export async function overrideNote(call: Call): Promise<string> {
  let note = "";
  for (const flag of ["controlplane", "brokers"]) {
    if (await setting(call, flag) === undefined) continue;
    note += `Your context, environment or flags set --${flag}: add the new machines to it, or ` +
      "remove it, before you rotate a credential.\n";
  }
  return note;
}

/** Records that the files of `credentials` depend on one machine, until they are rotated. */
export async function recordSingleMachine(
  call: Call,
  { file }: AdminDirectory,
  credentials: readonly CredentialInfo[],
): Promise<void> {
  const text = credentials.map((credential) => `${lineOf(credential)}\n`).join("");
  await call.host.writePrivateFile(join(dirname(file), FILE), text);
}

/** The names of the credentials that `recordSingleMachine` recorded and that have not changed. */
export async function singleMachineCredentials(
  call: Call,
  admin: AdminClient,
  directory: AdminDirectory,
): Promise<string[]> {
  const text = await call.textOf(join(dirname(directory.file), FILE));
  if (!text) return [];
  const recorded = new Set(text.split("\n"));
  const all = await otherCredentials(admin, directory);
  return all.filter((credential) => recorded.has(lineOf(credential))).map(({ name }) => name);
}

function lineOf({ name, createdAtMillis, rotatedAtMillis }: CredentialInfo): string {
  return `${name} ${rotatedAtMillis ?? createdAtMillis}`;
}
