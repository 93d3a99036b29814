// `felix cluster recover` and `create-admin`, which work from a machine's directory without a token
// (spec/operations.md §16.2, §16.3). Rule: a recovery changes nothing without `--yes`.

import type * as Repairs from "@felix/controlplane/recovery";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { FelixError } from "@felix/client";
import { credentialsText, formatAddress } from "@felix/client/internal";
import { offeredCommand } from "@felix/wire/internal";
import type { Call } from "../call.ts";
import { usageError } from "../flags.ts";
import { table } from "../output/text.ts";
import {
  credentialsOf,
  nodeName,
  readMachine,
  warnOfOwner,
  writeClusterFile,
} from "./directories.ts";

const OUTCOMES: Readonly<Record<Repairs.Recovery["shards"][number]["state"], string>> = {
  leader: "continues from its last known leader",
  follower: "continues from a follower, which may lack the newest records",
  partial: "continues from an incomplete replica",
  unavailable: "has no replica left",
};

/**
 * Loads the repair code and runs `repair`. Its errors are rethrown as `FelixError`s that keep their
 * codes, or as usage errors.
 */
async function repairing<Result>(
  operation: string,
  repair: (repairs: typeof Repairs) => Promise<Result>,
): Promise<Result> {
  const repairs = await import("@felix/controlplane/recovery");
  try {
    return await repair(repairs);
  } catch (cause) {
    if (!(cause instanceof Error && "code" in cause)) throw cause;
    if (cause.code === "bad_argument" || cause.code === "missing") usageError(cause.message);
    throw new FelixError(String(cause.code), { message: cause.message, operation, cause });
  }
}

/** Recovers the machine whose directory the call names. @throws {FelixError} */
export async function recoverMachine(call: Call): Promise<void> {
  const { flags, args: [directory = ""] } = call;
  const { cluster, machine, brokerSecret } = await readMachine(call, directory);
  const keep = flags.all("keep").flatMap((text) => text.split(","));
  const machines = cluster.machines.filter((one) =>
    one === machine || keep.includes(nodeName(one))
  );
  const data = flags.text("data");
  const isConfirmed = flags.has("yes");
  const commit = (clusterId: string): Promise<void> =>
    writeClusterFile(call, directory, { ...cluster, clusterId, machines }, machine.id);
  const recovery = await repairing("cluster recover", (repairs) =>
    repairs.recoverDirectory({
      dataDirectory: data ?? join(directory, "data"),
      clusterId: cluster.clusterId,
      member: { id: machine.id, address: formatAddress(machine.host, cluster.ports.raft) },
      machines: cluster.machines.map(({ id }) => id),
      credential: { tenant: cluster.tenant, secret: brokerSecret },
      keep,
      ...(isConfirmed ? { commit } : {}),
    }));
  await warnOfOwner(call, directory);
  if (data !== undefined) await warnOfOwner(call, data);
  const { removedBrokers, shards, lastWriteMs, oldMetadata } = recovery;
  const remaining = machines.filter((one) => one !== machine).map(({ host }) => host);
  const add = offeredCommand(["cluster", "add", { hosts: remaining.join(), replace: true }]);
  const next = remaining.length === 0
    ? "add machines with felix cluster add"
    : `write new directories for the others: ${add}`;
  call.print(
    {
      recovered: isConfirmed,
      removed: removedBrokers,
      metadata_at_millis: lastWriteMs,
      shards: shards.map(({ knownOffset, ...rest }) => ({ ...rest, known_offset: knownOffset })),
    },
    lossesText(recovery) +
      (isConfirmed
        ? `Recovered; the old metadata is in ${oldMetadata}. Start felix server, then ${next}.\n`
        : "Nothing was changed. Make sure that the other machines stay off, then add --yes.\n"),
  );
}

function lossesText({ removedBrokers, shards, lastWriteMs }: Repairs.Recovery): string {
  const rows = shards.map(({ shard, kind, state, knownOffset }) => [
    shard,
    kind,
    `${knownOffset ?? "-"}`,
    OUTCOMES[state],
  ]);
  return [
    `Removes permanently: ${removedBrokers.join(", ") || "no machine"}\n`,
    `Changes to streams, credentials and settings after ${new Date(lastWriteMs).toISOString()} `,
    "are lost.\n",
    rows.length === 0 ? "" : `\n${table(["SHARD", "KIND", "KNOWN OFFSET", "OUTCOME"], rows)}\n`,
    rows.length === 0 ? "" : "Acknowledged records from the known offset on may be lost.\n",
    shards.some(({ state }) => state === "unavailable")
      ? "A shard without a replica is unavailable until felix shard abandon resets it to empty.\n"
      : "",
  ].join("");
}

/** Creates an administrator's credential, authenticating with a machine directory's secrets. */
export async function createAdministrator(call: Call): Promise<void> {
  const [directory = "", name = ""] = call.args;
  const { cluster, tls, peerToken: token } = await readMachine(call, directory);
  const file = call.flags.text("out") ?? `${name}.credentials.json`;
  if (await call.textOf(file) !== null) usageError(`${file} exists: remove it, or give --out FILE`);
  const { clusterId, tenant, machines, ports } = cluster;
  const addresses = machines.map(({ host }) => formatAddress(host, ports.raft));
  const secret = `felix_${randomBytes(32).toString("hex")}`;
  const request = { clusterId, token, tls, addresses, tenant, name, secret };
  await repairing("cluster create-admin", (repairs) => repairs.createAdministrator(request));
  const credentials = credentialsOf({ ...cluster, ca: { cert: tls.ca } }, name, secret);
  await call.host.writePrivateFile(file, credentialsText(credentials));
  call.printLine({ name, file }, `wrote ${file}; keep it secret, and use it with --credentials`);
}
