// The images of `deploy/Dockerfile` run as their declared user, pass their health check and stop
// cleanly. `deploy/compose.yaml` runs as docs/deployment.md describes.

import { assertEquals } from "@std/assert";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { skippedWithoutRoot } from "../support/mounts.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { followPage } from "./docker_page.ts";
import { buildImages, commandIn, type Image } from "./image.ts";

/** Starts an image, asks for its health as Docker does, and stops it. */
async function tryOut(image: Image, env: Readonly<Record<string, string>>): Promise<void> {
  const [port] = await freePorts(1);
  const variable = image.command.includes("broker") ? "BROKER" : "CONTROLPLANE";
  const bind = { [`FELIX_${variable}_METRICS_BIND`]: `127.0.0.1:${port}` };
  const server = commandIn(image, image.command, { ...env, ...bind }).spawn();
  const pipes = [server.stdout, server.stderr].map((pipe) => new Response(pipe).text());
  let ended = false;
  const status = server.status.finally(() => ended = true);
  const health = image.health.map((word) => word.replace(/:80\d\d/, `:${port}`));
  const isLive = async () => ended || (await commandIn(image, health).output()).success;
  let serves = false;
  try {
    await poll(isLive, { what: "a healthy server", everyMs: 200, deadlineMs: 60_000 });
    serves = !ended;
  } finally {
    if (!ended) server.kill("SIGTERM");
  }
  const { code } = await status;
  assertEquals([serves, code], [true, 0], (await Promise.all(pipes)).join(""));
  assertEquals((await commandIn(image, image.health).output()).success, false);
}

/** The uid that owns `path` in the image. */
async function owner(image: Image, path: string): Promise<number | null> {
  return (await Deno.stat(`${image.root}${path}`)).uid;
}

Deno.test({
  name: "both images run as non-root, and docs/deployment.md works",
  // Skip unless running as root: as with Docker, only root can change a folder's owner.
  ignore: skippedWithoutRoot(Deno.uid() !== 0, "the images"),
  fn: async () => {
    await using folder = await temporaryFolder();
    await Deno.chmod(folder.path, 0o755);
    const images = await buildImages(folder.path);
    const [broker, controlPlane] = [images.get("broker")!, images.get("controlplane")!];
    const keygen = commandIn(broker, ["felix", "keygen", "token", "acme", "--save", "acme.token"]);
    const { code, stderr } = await keygen.output();
    assertEquals([code, new TextDecoder().decode(stderr)], [0, ""]);
    await tryOut(broker, {
      FELIX_JWKS_FILE: "/var/lib/felix/jwks.json",
      FELIX_QUIC_BIND: "127.0.0.1:0",
    });
    assertEquals(await owner(broker, "/var/lib/felix/data"), 10001);
    const [raft] = await freePorts(1);
    await tryOut(controlPlane, {
      FELIX_CONTROLPLANE_BIND: "127.0.0.1:0",
      FELIX_RAFT_BIND_ADDR: `127.0.0.1:${raft}`,
      FELIX_RAFT_NODE_ID: "1",
      FELIX_RAFT_PEERS: `1=127.0.0.1:${raft}`,
      FELIX_RAFT_CLUSTER_ID: "test",
      FELIX_RAFT_PEER_TOKEN: "known to this test, and to nobody else",
      FELIX_RAFT_INITIAL_CLUSTER_STATE: "new",
      FELIX_SHUTDOWN_PREDRAIN_MS: "0",
    });
    assertEquals(await owner(controlPlane, "/var/lib/felix/metadata"), 10001);
    await followPage(broker, folder.path);
  },
});
