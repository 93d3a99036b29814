// Builds the images of `deploy/Dockerfile` as folders, for machines without Docker. Instructions
// run in order, with absolute paths mapped into the stage's folder. An unknown instruction fails,
// so none is skipped silently. The only file from other images is Deno, which is the one running
// the test.

import { fileURLToPath } from "node:url";
import { ServerFailed } from "../support/server_process.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

const ROOT = fileURLToPath(REPOSITORY_ROOT);
const DOCKERFILE = `${ROOT}deploy/Dockerfile`;

/** The image that one stage of the Dockerfile builds. */
export interface Image {
  /** The folder that stands for `/`. */
  readonly root: string;
  readonly env: Readonly<Record<string, string>>;
  readonly user: { readonly uid: number; readonly gid: number } | null;
  readonly directory: string;
  readonly command: readonly string[];
  readonly health: readonly string[];
}

/** Rewrites the absolute paths in `text` to lie under `root`. */
export function placed(text: string, root: string): string {
  return text.replace(/(?<=^|[\s='"])\/(?=\w)/g, `${root}/`);
}

/** A command with the image's variables and directory, and its user if permitted. */
export function commandIn(
  image: Image,
  words: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Deno.Command {
  const variables = Object.entries({ ...image.env, ...env });
  return new Deno.Command("env", {
    args: words.map((word) => placed(word, image.root)),
    cwd: `${image.root}${image.directory}`,
    clearEnv: true,
    env: {
      ...Object.fromEntries(variables.map(([name, value]) => [name, placed(value, image.root)])),
      PATH: `${image.root}/usr/local/bin:${Deno.env.get("PATH")}`,
    },
    ...(image.user ?? {}),
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
}

async function succeed(command: Deno.Command, what: string): Promise<void> {
  const { success, stderr } = await command.output();
  if (!success) throw new ServerFailed(`${what}: ${new TextDecoder().decode(stderr)}`);
}

/** Imitates `COPY . .`: copies the repository, except top-level entries in `.dockerignore`. */
async function copyContext(to: string): Promise<void> {
  const ignored = (await Deno.readTextFile(`${ROOT}.dockerignore`)).split("\n");
  const entries = await Array.fromAsync(Deno.readDir(ROOT));
  const names = entries.map(({ name }) => name).filter((name) => !ignored.includes(name));
  const args = ["-a", ...names.map((name) => ROOT + name), to];
  await succeed(new Deno.Command("cp", { args }), "COPY . .");
}

async function copy(words: readonly string[], image: Image, stages: Stages): Promise<void> {
  const [from, source, target] = words.length === 3 ? words : ["", ...words];
  if (source === ".") return await copyContext(`${image.root}${image.directory}`);
  const to = `${image.root}${target}`;
  await Deno.mkdir(to.slice(0, to.lastIndexOf("/")), { recursive: true });
  const stage = stages.get(from!.replace("--from=", ""));
  const isDeno = from!.startsWith("--from=denoland/deno:") && source === "/deno";
  if (stage === undefined && !isDeno) throw new ServerFailed(`COPY ${words.join(" ")}`);
  const path = stage === undefined ? Deno.execPath() : `${stage.root}${source}`;
  await succeed(new Deno.Command("cp", { args: ["-aL", path, to] }), `COPY ${words.join(" ")}`);
}

type Stages = Map<string, Image>;

async function begin(words: readonly string[], folder: string, stages: Stages): Promise<Image> {
  const [base, , name] = words;
  const root = `${folder}/${name}`;
  await Deno.mkdir(root);
  const parent = stages.get(base!);
  if (parent === undefined) {
    return { root, env: {}, user: null, directory: "/", command: [], health: [] };
  }
  await succeed(new Deno.Command("cp", { args: ["-al", `${parent.root}/.`, root] }), "FROM");
  return { ...parent, root };
}

async function carryOut(line: string, image: Image, stages: Stages): Promise<Image> {
  const [instruction, ...words] = line.split(" ");
  const rest = words.join(" ");
  switch (instruction) {
    case "COPY":
      await copy(words, image, stages);
      return image;
    case "RUN": {
      // Run with this machine's environment, not the image's, because it configures the package
      // registries.
      const args = ["-c", placed(rest, image.root)];
      const cwd = `${image.root}${image.directory}`;
      await succeed(new Deno.Command("sh", { args, cwd }), line);
      return image;
    }
    case "ENV":
      return {
        ...image,
        env: { ...image.env, ...Object.fromEntries(words.map((word) => word.split("="))) },
      };
    case "USER": {
      const [uid, gid] = rest.split(":").map(Number);
      return { ...image, user: { uid: uid!, gid: gid! } };
    }
    case "WORKDIR":
      await Deno.mkdir(`${image.root}${rest}`, { recursive: true });
      return { ...image, directory: rest };
    case "CMD":
      return { ...image, command: JSON.parse(rest) };
    case "HEALTHCHECK":
      return { ...image, health: JSON.parse(rest.slice(rest.indexOf("["))) };
    case "EXPOSE":
    case "VOLUME":
      return image;
    default:
      throw new ServerFailed(`this Dockerfile has an instruction that is not known: ${line}`);
  }
}

/** Builds every stage in `folder`, and returns the images by stage name. */
export async function buildImages(folder: string): Promise<ReadonlyMap<string, Image>> {
  const stages: Stages = new Map();
  const text = await Deno.readTextFile(DOCKERFILE);
  let stage = "";
  for (const line of text.split("\n").filter((line) => /^[A-Z]/.test(line))) {
    const words = line.split(" ");
    if (words[0] === "FROM") {
      stage = words[3]!;
      stages.set(stage, await begin(words.slice(1), folder, stages));
    } else stages.set(stage, await carryOut(line, stages.get(stage)!, stages));
  }
  return stages;
}
