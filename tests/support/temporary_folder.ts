// A temporary folder for one test, removed recursively on disposal. Use it with `await using`, so
// that a failing test cleans up as well.

export interface TemporaryFolder extends AsyncDisposable {
  /** Absolute path, without a trailing slash. */
  readonly path: string;
}

/** Makes a folder; `await using folder = await temporaryFolder()` removes it at the end. */
export async function temporaryFolder(prefix = "felix-test-"): Promise<TemporaryFolder> {
  const path = await Deno.makeTempDir({ prefix });
  return {
    path,
    async [Symbol.asyncDispose](): Promise<void> {
      await Deno.remove(path, { recursive: true }).catch((error: unknown) => {
        if (!(error instanceof Deno.errors.NotFound)) throw error;
      });
    },
  };
}
