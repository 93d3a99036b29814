// Holds many readers of server-sent events, each with its own token, on three `felix server` nodes
// with default settings, and kills one node while records are published. Fails unless every reader
// gets every record. Run with `deno task bench event-sources [USERS]`, on Linux.

import { Audience, brokerPid, SERVERS } from "../../http/audience.ts";
import { Machines } from "../../support/clusters/machines.ts";
import { sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { cpuMicroseconds, residentBytes } from "../child.ts";

const IDLE_SECONDS = 10;

async function hold(users: number): Promise<void> {
  await using machines = await Machines.create({});
  await using audience = await Audience.launch(machines);
  const pids = SERVERS.map((id) => brokerPid(machines, id));
  const total = (of: (pid: number) => number) => pids.reduce((sum, pid) => sum + of(pid), 0);
  await audience.publish(1);
  await audience.join(SERVERS.length);
  const before = total(residentBytes);
  await audience.join(users);
  await audience.publish(1);
  await audience.caughtUp();
  const busy = total(cpuMicroseconds);
  await sleep(IDLE_SECONDS * 1000);
  const idle = Math.round((total(cpuMicroseconds) - busy) / 1e4 / IDLE_SECONDS);
  const each = Math.round((total(residentBytes) - before) / 1024 / users);
  print(`${users} users: ${each} KiB each; idle, the three brokers use ${idle} % of a core`);

  const publishing = audience.publish(10, { pauseMs: 500 });
  await machines.kill(1);
  const killedMs = performance.now();
  await publishing;
  await audience.caughtUp();
  const seconds = Math.round((performance.now() - killedMs) / 1000);
  const again = audience.users.filter(({ connections }) => connections > 1).length;
  print(`${seconds} s after a kill, all had every record once and in order; ${again} reconnected`);
}

await hold(Number(Deno.args[0] ?? 5000));
