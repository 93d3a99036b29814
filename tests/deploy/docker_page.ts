// Follows "A single broker" in docs/deployment.md. `docker` is replaced by a script that runs
// `deploy/compose.yaml` in the image's folder.

import { assertEquals, assertMatch } from "@std/assert";
import { parse } from "yaml";
import { freePorts } from "../support/free_ports.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { Shell, shellBlocks, stopServers } from "../support/clusters/shell_page.ts";
import { type Image, placed } from "./image.ts";

interface Service {
  readonly environment: Readonly<Record<string, string>>;
  readonly volumes: readonly string[];
}

/** Returns a script that imitates `docker compose` for the single service `broker`. */
function composeScript(
  image: Image,
  environment: Readonly<Record<string, string>>,
  folder: string,
): string {
  const variables = Object.entries({ ...image.env, ...environment })
    .map(([name, value]) => `'${name}=${placed(value, image.root)}'`);
  const path = `'PATH=${image.root}/usr/local/bin:${Deno.env.get("PATH")}'`;
  const inside = `cd '${image.root}${image.directory}' && exec env -i ${path} ${
    variables.join(" ")
  }`;
  const health = image.health.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(" ");
  return `#!/bin/bash
case "$2" in
  build) ;;
  run) shift 4; ${inside} "$@" ;;
  exec) shift 3; ${inside} "$@" ;;
  up)
    (echo $BASHPID >> '${folder}/pids'; ${inside} ${
    image.command.join(" ")
  }) > '${folder}/log' 2>&1 &
    until (${inside} ${health}) 2> /dev/null; do kill -0 $! || exit 1; sleep 0.2; done ;;
  *) exit 1 ;;
esac
`;
}

/** Follows the page to a broker and its first record, in an empty folder. */
export async function followPage(image: Image, path: string): Promise<void> {
  for (const name of ["bin", "deploy"]) await Deno.mkdir(`${path}/${name}`, { recursive: true });
  const file = await Deno.readTextFile(new URL("deploy/compose.yaml", REPOSITORY_ROOT));
  const { broker } = parse(file).services as { broker: Service };
  assertEquals(broker.volumes, [`./broker:${image.directory}`]);
  await Deno.remove(`${image.root}${image.directory}`, { recursive: true });
  await Deno.symlink(`${path}/deploy/broker`, `${image.root}${image.directory}`);
  const [quic, metrics] = await freePorts(2);
  const health = image.health.map((word) => word.replace(":8080", `:${metrics}`));
  const environment = {
    ...broker.environment,
    FELIX_QUIC_BIND: `127.0.0.1:${quic}`,
    FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
  };
  const script = composeScript({ ...image, health }, environment, `${path}/bin`);
  await Deno.writeTextFile(`${path}/bin/docker`, script, { mode: 0o755 });
  const page = await Deno.readTextFile(new URL("docs/deployment.md", REPOSITORY_ROOT));
  const block = shellBlocks(page).find(({ code }) => code.includes("docker compose exec broker"))!;
  const shell = new Shell(`${path}/deploy`, `${path}/bin`);
  try {
    assertMatch(await shell.type(block.code.replace(":5000", `:${quic}`)), /\n0\n$/);
  } finally {
    await stopServers(`${path}/bin`, []);
  }
}
