// Creates an administrator using a server's secrets instead of a token (spec/operations.md §16.3).
// The peer token already allows any metadata change, so this grants nothing new.

import { askMember, RaftError } from "@felix/raft";
import type { GroupAccess } from "@felix/raft";
import { ConfigError } from "@felix/service";
import { hashSecret } from "../auth/refresh_secret.ts";
import { decodeResult, encodeQuestion } from "../leader/leader_requests.ts";
import { CREATE_ADMINISTRATOR } from "../leader/member_requests.ts";
import type { AdministratorRequest } from "../leader/member_requests.ts";
import { Name } from "../model/schemas.ts";

/** The credential to create, and how the members are reached. */
export interface NewAdministrator extends GroupAccess {
  /** `host:port` of the members' peer listeners. */
  readonly addresses: readonly string[];
  readonly tenant: string;
  readonly name: string;
  readonly secret: string;
}

/**
 * Asks the leader to store the credential. @throws {ConfigError} if the name is invalid
 * @throws {CommandRefused} if it already exists @throws {RaftError} `no_quorum` if no leader
 * answered
 */
export async function createAdministrator(request: NewAdministrator): Promise<void> {
  const { addresses, tenant: tenant_id, name, secret } = request;
  if (!Name.safeParse(name).success) {
    throw new ConfigError("bad_argument", `a name has letters, digits, "-", "_" and ".": ${name}`);
  }
  const asked: AdministratorRequest = { tenant_id, name, secret_hash: hashSecret(secret) };
  const question = encodeQuestion(CREATE_ADMINISTRATOR, asked);
  for (const address of addresses) {
    const answer = await askMember(request, address, "ask", question);
    if (answer?.status === 200) {
      decodeResult(answer.body);
      return;
    }
  }
  const advice = "start a majority of the servers, or run felix cluster recover first";
  throw new RaftError("no_quorum", `no leader answered at ${addresses.join(", ")}: ${advice}`);
}
