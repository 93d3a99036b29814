// The permanent id of a data directory, by which the cluster detects that a broker has returned
// without its records. It is fsynced before it is reported, because a directory that lost it would
// be mistaken for an empty one.

import { type Disk, readWhole, writeFileSynced } from "@felix/storage";

const NAME = "store-id";
const ID_BYTES = 32;

/** Reads the id of directory `root`, creating it if needed. @throws {StorageError} */
export async function storeIdOf(disk: Disk, root: string): Promise<string> {
  const path = `${root}/${NAME}`;
  let bytes = await readWhole(disk, path);
  if (bytes?.length !== ID_BYTES) {
    await disk.makeDirectory(root);
    bytes = new TextEncoder().encode(crypto.getRandomValues(new Uint8Array(ID_BYTES / 2)).toHex());
    await writeFileSynced(disk, `${path}.new`, bytes);
    disk.rename(`${path}.new`, path);
  }
  // Also for an existing id, since the process that created it may have failed here.
  await disk.syncDirectory(root);
  return new TextDecoder().decode(bytes);
}
