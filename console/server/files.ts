// The console's static files. An installation has them in `console/` beside its programs. A source
// checkout bundles the script on the first request, so that server startup is not delayed.

import { join } from "@std/path";
import { fileURLToPath } from "node:url";

const IS_INSTALLED = import.meta.url.endsWith(".js");

/** The content type of each file. */
export const FILE_TYPES = {
  "index.html": "text/html; charset=utf-8",
  "app.js": "text/javascript; charset=utf-8",
  "app.css": "text/css; charset=utf-8",
  "icon.svg": "image/svg+xml",
} as const;

export type FileName = keyof typeof FILE_TYPES;

/** Reads a static file. @throws {ConsoleUnavailable} */
export type FileSource = (name: FileName) => Promise<string>;

/** Flags that a server needs to serve the console, besides reading and writing files. */
export const BUILD_PERMISSIONS: readonly string[] = IS_INSTALLED ? [] : ["--allow-run"];

/** The console's files cannot be built or read. */
export class ConsoleUnavailable extends Error {
  override readonly name = "ConsoleUnavailable";
  readonly code = "console_unavailable";
}

/** Builds every file from a checkout; returns their texts by name. @throws {ConsoleUnavailable} */
export async function buildConsole(): Promise<Map<string, string>> {
  const names = Object.keys(FILE_TYPES) as FileName[];
  return new Map(await Promise.all(names.map(async (name) => [name, await load(name)] as const)));
}

/** Serves this build's files. Each is loaded once; a failed load is retried on the next request. */
export function ownFiles(): FileSource {
  const loaded = new Map<FileName, Promise<string>>();
  return (name) => {
    const text = loaded.get(name) ?? load(name);
    loaded.set(name, text);
    text.catch(() => loaded.delete(name));
    return text;
  };
}

async function load(name: FileName): Promise<string> {
  try {
    if (!IS_INSTALLED && name === "app.js") return await bundle();
    const folder = IS_INSTALLED ? "./console/" : "../static/";
    return await Deno.readTextFile(new URL(folder + name, import.meta.url));
  } catch (cause) {
    if (cause instanceof ConsoleUnavailable) throw cause;
    const advice = IS_INSTALLED
      ? "install Felix again"
      : "a checkout needs --allow-read, --allow-write and --allow-run to build it";
    throw new ConsoleUnavailable(`the console's ${name} cannot be loaded: ${advice}`, { cause });
  }
}

async function bundle(): Promise<string> {
  const root = new URL("../../", import.meta.url);
  const folder = await Deno.makeTempDir({ prefix: "felix-console-" });
  try {
    const map = join(folder, "imports.json");
    await Deno.writeTextFile(map, JSON.stringify({ imports: await browserImports(root) }));
    const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [
        "bundle",
        "--quiet",
        "--platform=browser",
        "--import-map",
        map,
        "console/app/main.tsx",
      ],
      cwd: fileURLToPath(root),
      env: { NO_COLOR: "1" },
    }).output();
    const decoder = new TextDecoder();
    if (success) return decoder.decode(stdout);
    const message = "the console cannot be bundled: its first build needs the npm registry";
    throw new ConsoleUnavailable(message, { cause: decoder.decode(stderr) });
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/**
 * Builds the browser bundle's import map. It replaces the map in `deno.json`, so it must repeat
 * that map's npm packages.
 */
async function browserImports(root: URL): Promise<Record<string, string>> {
  const read = async (url: URL): Promise<[string, string][]> =>
    Object.entries(JSON.parse(await Deno.readTextFile(url)).imports);
  const client = new URL("client/browser_imports.json", root);
  const packages = (await read(new URL("deno.json", root)))
    .filter(([, target]) => target.startsWith("npm:"))
    .flatMap(([name, target]) => [[name, target], [`${name}/`, `npm:/${target.slice(4)}/`]]);
  const replaced = (await read(client)).map((pair) => pair.map((at) => new URL(at, client).href));
  return Object.fromEntries([...packages, ...replaced]);
}
