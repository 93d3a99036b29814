// Lists the repository's hand-written files for the checks, without generated, vendored and
// version-control folders. Paths are relative, with `/`.

export interface RepositoryFile {
  /** Path from the root of the repository, with `/`. */
  readonly path: string;
  readonly text: string;
}

const SKIPPED_FOLDERS = new Set([
  ".git",
  ".felix",
  ".peers",
  ".venv",
  "__pycache__",
  "coverage",
  "dist",
  "node_modules",
  "vectors",
]);

const TEXT_FILE =
  /(?:\.(?:tsx?|js|mjs|py|sh|md|json|jsonc|yml|yaml|toml)|(?:^|\/)(?:run|LICENSE|\.gitignore))$/;

export const REPOSITORY_ROOT: URL = new URL("../../", import.meta.url);

/** Whether a file is a test or a test helper. */
export function isForTests(path: string): boolean {
  return /(?:_test|_fixture)\.ts$|\/testing\//.test(path);
}

async function* walk(folder: URL, prefix: string): AsyncGenerator<RepositoryFile> {
  const entries = await Array.fromAsync(Deno.readDir(folder));
  entries.sort((left, right) => (left.name < right.name ? -1 : 1));
  for (const { name, isDirectory, isFile } of entries) {
    const path = `${prefix}${name}`;
    if (isDirectory && !SKIPPED_FOLDERS.has(name)) {
      yield* walk(new URL(`${name}/`, folder), `${path}/`);
    } else if (isFile && TEXT_FILE.test(path) && name !== "deno.lock") {
      yield { path, text: await Deno.readTextFile(new URL(name, folder)) };
    }
  }
}

/** Every text file of the repository, in order of path. */
export async function repositoryFiles(): Promise<RepositoryFile[]> {
  return await Array.fromAsync(walk(REPOSITORY_ROOT, ""));
}
