// Unpacks a released commit from this repository's history.

import { REPOSITORY_ROOT } from "../support/repository.ts";
import { run } from "../support/install.ts";

/** The clone does not have a release's commit. */
export class ReleaseMissing extends Error {
  override readonly name = "ReleaseMissing";
  readonly code = "release_missing";
}

/** The commit of the last release. */
export function lastRelease(): string {
  return Deno.readTextFileSync(new URL("released/releases.txt", import.meta.url)).trim();
}

/** Writes the files of `commit` to `folder`, and fetches its packages. @throws {ReleaseMissing} */
export async function checkOut(commit: string, folder: string): Promise<void> {
  const root = REPOSITORY_ROOT.pathname;
  await run(root, `git cat-file -e '${commit}^{commit}'`).catch(() => {
    throw new ReleaseMissing(
      `the git history has no commit ${commit}; in a shallow clone, run \`git fetch --unshallow\``,
    );
  });
  await run(root, `git archive '${commit}' | tar -x -C '${folder}'`);
  await run(folder, `'${Deno.execPath()}' cache --quiet broker/main.ts controlplane/main.ts`);
}
