// A command that root runs in a server's directory leaves files that the server cannot open.

import { lstatSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { visible } from "./visible_text.ts";

/** The first path below `directory` that `uid` does not own; `null` if there is none. */
function foreignPath(directory: string, uid: number): string | null {
  for (const name of readdirSync(directory)) {
    // The file system creates this directory for root.
    if (name === "lost+found") continue;
    const path = join(directory, name);
    const entry = lstatSync(path);
    if (entry.uid !== uid && !entry.isSymbolicLink()) return path;
    const found = entry.isDirectory() ? foreignPath(path, uid) : null;
    if (found !== null) return found;
  }
  return null;
}

function quoted(path: string): string {
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}

/** A line that warns if `directory` has files of another user than its own; else it is empty. */
export function ownerWarning(directory: string): string {
  try {
    const { uid, gid } = statSync(directory);
    // A server that runs as root opens any file.
    const path = uid === 0 ? null : foreignPath(directory, uid);
    if (path === null) return "";
    const chown = `chown -R ${uid}:${gid} ${quoted(resolve(directory))}`;
    const advice = `unless the server runs as root, do this before it starts: ${chown}`;
    const text = `${path} has another owner than its directory; ${advice}`;
    return `warning: ${visible(text)}\n`;
  } catch {
    // The directory is missing or unreadable, which the command reports itself.
    return "";
  }
}
