// The permanent id of a data directory, by which the cluster detects that a broker has returned
// without its records. It is fsynced before it is reported, because a directory that lost it would
// be mistaken for an empty one.

import type { Disk } from "@felix/storage";

const NAME = "store-id";
const ID_BYTES = 32;

/** Reads the id of directory `root`, creating it if needed. @throws {StorageError} */
export async function storeIdOf(disk: Disk, root: string): Promise<string> {
  const path = `${root}/${NAME}`;
  if (disk.fileSize(path) === ID_BYTES) {
    const file = disk.open(path, "read");
    const bytes = new Uint8Array(ID_BYTES);
    file.readSync(bytes, 0);
    file.close();
    return new TextDecoder().decode(bytes);
  }
  await disk.makeDirectory(root);
  const id = crypto.getRandomValues(new Uint8Array(ID_BYTES / 2)).toHex();
  const draft = `${path}.new`;
  if (disk.fileSize(draft) !== null) disk.unlink(draft);
  const file = disk.open(draft, "create");
  file.write(new TextEncoder().encode(id), 0, ID_BYTES, 0);
  await file.sync();
  file.close();
  disk.rename(draft, path);
  await disk.syncDirectory(root);
  return id;
}
