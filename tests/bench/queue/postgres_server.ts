// Starts a PostgreSQL server with default settings for one run. PostgreSQL refuses to run
// as root, so under root it runs as `nobody`. Its temporary data folder is removed when it stops.

import { poll } from "../../support/poll.ts";
import { freePorts } from "../../support/free_ports.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child, ChildFailed } from "../child.ts";
import { findProgram } from "../load/peer_servers.ts";

/** A running server; the user `postgres` needs no password. */
export interface PostgresServer extends AsyncDisposable {
  readonly port: number;
  readonly pid: number;
}

/** Where Debian keeps the server's programs, a folder for each major version. */
const DEBIAN = "/usr/lib/postgresql";
/** Id of the user and group `nobody`, which exist on every system. */
const NOBODY = 65534;

/** The folder of `postgres` and `initdb`, or `null` where they are not installed. */
export function findPostgres(): string | null {
  const found = findProgram("postgres");
  if (found !== null) return folderOf(Deno.realPathSync(found));
  try {
    const versions = [...Deno.readDirSync(DEBIAN)].map(({ name }) => name);
    const newest = versions.sort((a, b) => Number(b) - Number(a))[0];
    return newest === undefined ? null : `${DEBIAN}/${newest}/bin`;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

/** Starts PostgreSQL from the programs in `programs`. @throws {ChildFailed} */
export async function startPostgres(programs: string): Promise<PostgresServer> {
  await using resources = new AsyncDisposableStack();
  const folder = resources.use(await temporaryFolder("felix-bench-"));
  const user = Deno.uid() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
  if (Deno.uid() === 0) await Deno.chown(folder.path, NOBODY, NOBODY);
  const data = `${folder.path}/data`;
  const made = await new Deno.Command(`${programs}/initdb`, {
    args: ["-D", data, "-U", "postgres", "--auth=trust", "--encoding=UTF8", "--no-sync"],
    cwd: folder.path,
    ...user,
  }).output();
  if (!made.success) throw new ChildFailed(new TextDecoder().decode(made.stderr));
  const [port] = await freePorts(1);
  const network = ["-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories="];
  const server = new Child({
    command: `${programs}/postgres`,
    args: ["-D", data, "-p", String(port), ...network],
    cwd: folder.path,
    quiet: true,
    ...user,
  });
  // SIGINT is PostgreSQL's fast shutdown, which does not wait for clients.
  resources.defer(() => server.terminate("SIGINT"));
  await poll(() => isReady(data), { what: "PostgreSQL" });
  const owned = resources.move();
  return { port: port!, pid: server.pid, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** Whether the server's pid file reports that it accepts connections. */
async function isReady(data: string): Promise<boolean> {
  const lines = (await Deno.readTextFile(`${data}/postmaster.pid`)).split("\n");
  return lines.some((line) => line.trim() === "ready");
}
