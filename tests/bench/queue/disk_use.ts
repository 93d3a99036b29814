// The size of a broker's directory, for the benchmarks that follow it over time.

/** A file that the broker removes meanwhile counts as empty. */
export function bytesIn(path: string): number {
  try {
    const { isDirectory, size } = Deno.statSync(path);
    if (!isDirectory) return size;
    return Deno.readDirSync(path).reduce((sum, { name }) => sum + bytesIn(`${path}/${name}`), 0);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return 0;
    throw error;
  }
}

export function mebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
