// The Python virtual environment with the published client, for interoperability tests. It is
// created once, in the repository's `.venv` or at FELIX_INTEROP_VENV, and then reused. It holds
// exactly one version of `felix-client`, installed from the package index by name.
//
// `deno run -A tests/interop/venv.ts` creates it and prints the path of its Python.

/** The version of the published client that the specification was checked against. */
const CLIENT_VERSION = "0.6.2";

/** The environment could not be created; `message` has the tool's output. */
export class VirtualEnvironmentError extends Error {
  override readonly name = "VirtualEnvironmentError";
  readonly code = "virtual_environment";
}

/** The environment's folder, which may not exist yet. */
export function environmentFolder(): string {
  const overridden = Deno.env.get("FELIX_INTEROP_VENV");
  return overridden ?? new URL("../../.venv", import.meta.url).pathname;
}

/** The environment's Python when it has the right client, else `null`. */
export async function findPython(): Promise<string | null> {
  const python = `${environmentFolder()}/bin/python`;
  const version = await output(python, ["-c", "import felix; print(felix.__version__)"]);
  return version?.trim() === CLIENT_VERSION ? python : null;
}

/**
 * Returns the environment's Python, creating the environment first if necessary.
 * @throws {VirtualEnvironmentError} without Python 3, or when the package cannot be installed
 */
export async function ensurePython(): Promise<string> {
  const folder = environmentFolder();
  // Test files run in parallel, and only one may create the environment.
  using lock = await Deno.open(`${folder}.lock`, { create: true, write: true });
  await lock.lock(true);
  const found = await findPython();
  if (found !== null) return found;
  await run("python3", ["-m", "venv", folder]);
  const package_ = `felix-client==${CLIENT_VERSION}`;
  await run(`${folder}/bin/python`, ["-m", "pip", "install", "--quiet", package_]);
  const python = await findPython();
  if (python === null) throw new VirtualEnvironmentError(`${package_} does not import`);
  return python;
}

async function output(command: string, args: string[]): Promise<string | null> {
  try {
    const result = await new Deno.Command(command, { args, stderr: "null" }).output();
    return result.success ? new TextDecoder().decode(result.stdout) : null;
  } catch {
    return null;
  }
}

async function run(command: string, args: string[]): Promise<void> {
  let result: Deno.CommandOutput;
  try {
    result = await new Deno.Command(command, { args }).output();
  } catch (cause) {
    throw new VirtualEnvironmentError(`${command} cannot be started`, { cause });
  }
  if (!result.success) {
    const stderr = new TextDecoder().decode(result.stderr).trim();
    throw new VirtualEnvironmentError(`${command} ${args.join(" ")}: ${stderr}`);
  }
}

if (import.meta.main) {
  await Deno.stdout.write(new TextEncoder().encode(`${await ensurePython()}\n`));
}
