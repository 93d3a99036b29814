// Data written by an earlier release, with its expected contents: a broker's state, a cluster's,
// and a log written by the library alone. `release-0.1.0.tar.gz` never changes, and every later
// release must open all of it.

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { freePorts } from "../support/free_ports.ts";

const ARCHIVE = fileURLToPath(new URL("release-0.1.0.tar.gz", import.meta.url));

/** A record of a stream; its payload in base64. */
export interface StoredRecord {
  readonly shard: number;
  readonly offset: number;
  readonly payload: string;
}

/** The broker's expected contents, by stream, cache, counter and group name. */
export interface SingleBroker {
  readonly streams: Readonly<Record<string, readonly StoredRecord[]>>;
  /** The first retained offset, by stream. */
  readonly earliest: Readonly<Record<string, number>>;
  readonly producers: readonly {
    readonly id: string;
    readonly sequence: number;
    readonly offset: number;
    readonly payloads: readonly string[];
  }[];
  readonly groups: readonly {
    readonly group: string;
    readonly shard: number;
    readonly committed: number | null;
    readonly tail: number;
    readonly deadLetters: number;
  }[];
  readonly letters: Readonly<Record<string, readonly number[]>>;
  readonly caches: Readonly<Record<string, Readonly<Record<string, string | null>>>>;
  readonly sums: Readonly<Record<string, string | null>>;
  readonly next: Readonly<Record<string, readonly number[]>>;
}

/** The cluster's expected contents, in the namespace `made-up`. */
export interface StoredCluster {
  readonly records: readonly (StoredRecord & { readonly stream: string })[];
  readonly values: Readonly<Record<string, string>>;
  readonly sums: Readonly<Record<string, string>>;
  readonly groups: readonly { readonly committed: number }[];
  /** Answers of the control plane's API, by path. */
  readonly metadata: Readonly<Record<string, unknown>>;
}

/** Runs `tar`, and returns its output. */
export async function tar(...args: readonly string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command("tar", { args: [...args] }).output();
  assertEquals(success, true, new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

/** Extracts one folder of the archive into `directory`. */
export async function unpack(part: string, directory: string): Promise<void> {
  const into = ["-C", directory, "--strip-components=2"];
  await tar("-xzf", ARCHIVE, ...into, `format-a769997/${part}`);
}

export async function textOf(path: string): Promise<string> {
  return await tar("-xzOf", ARCHIVE, `format-a769997/${path}`);
}

/** The expected contents, as recorded by the release. */
export async function expected<What>(name: string): Promise<What> {
  return JSON.parse(await textOf(`expected/${name}.json`)) as What;
}

/** Rewrites the control planes' ports in `directory` to ports that are free on this machine. */
export async function moveMembers(directory: string): Promise<void> {
  const path = `${directory}/members.json`;
  const group = JSON.parse(await Deno.readTextFile(path));
  const names = ["api", "raft", "metrics", "bootstrap"];
  const ports = await freePorts(names.length * group.members.length);
  for (const member of group.members) for (const name of names) member[name] = ports.pop();
  await Deno.writeTextFile(path, JSON.stringify(group));
}
