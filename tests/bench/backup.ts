// Backup and restore of one broker, compared with `cp` of its data directory, with the peak memory
// of the command and the broker (Linux): `deno task bench backup [MIB] [RECORD_BYTES] [ROUNDS]`.
// Then the age of a follower's newest backup.

import { connectTo } from "../support/dev_client.ts";
import { print } from "../support/print.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { printBackupAges } from "./backup_age.ts";
import { bareTlsRate } from "./bare_tls.ts";
import { median } from "./statistics.ts";

const [mib = 2048, recordBytes = 1024, rounds = 3] = Deno.args.map(Number);
const streams = [{ name: "orders", durable: true }];
const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };

/** Peak resident memory of a process, in MiB; 0 once it has exited. */
async function peakMib(pid: number): Promise<number> {
  const status = await Deno.readTextFile(`/proc/${pid}/status`).catch(() => "");
  return Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1024);
}

async function measure(
  command: string,
  args: string[],
  env: Record<string, string> = {},
): Promise<{ perSecond: number; peak: number }> {
  await new Deno.Command("sync").output();
  const startedMs = performance.now();
  const child = new Deno.Command(command, { args, env, stdout: "null" }).spawn();
  let peak = 0;
  const timer = setInterval(async () => peak = Math.max(peak, await peakMib(child.pid)), 100);
  const { success } = await child.status.finally(() => clearInterval(timer));
  if (!success) throw new Error(`${command} ${args.join(" ")} failed`);
  return { perSecond: mib / (performance.now() - startedMs) * 1000, peak };
}

await using source = await DevBroker.start({ durable: true, catalog });
{
  await using client = await connectTo(source, { transport: "tcp" });
  const record = crypto.getRandomValues(new Uint8Array(recordBytes));
  const batch = Array<Uint8Array>(Math.floor(2 ** 20 / recordBytes)).fill(record);
  for (let at = 0; at < mib; at++) await client.stream("orders").publishBatch(batch);
}

const felix = new URL("felix.ts", REPOSITORY_ROOT).pathname;
const ratios = { create: [] as number[], restore: [] as number[] };
for (let round = 1; round <= rounds; round++) {
  await using folder = await temporaryFolder();
  await using target = await DevBroker.start({ durable: true, catalog });
  const copy = `cp -r --reflink=never ${source.state}/data ${folder.path}/copy`;
  const cp = await measure("sh", ["-c", `${copy} && sync -f ${folder.path}`]);
  await Deno.remove(`${folder.path}/copy`, { recursive: true });
  print(`cp and sync  ${Math.round(cp.perSecond)} MiB/s`);
  const tls = await bareTlsRate(mib, `${folder.path}/tls`);
  print(`bare TLS     ${Math.round(tls)} MiB/s, ${(tls / cp.perSecond).toFixed(2)} x cp`);
  for (const [verb, broker] of [["create", source], ["restore", target]] as const) {
    const args = ["run", "-A", felix, "backup", verb, `${folder.path}/backup`, "--json"];
    const env = { FELIX_DEV_FILE: `${broker.state}/dev.json` };
    const { perSecond, peak } = await measure(Deno.execPath(), args, env);
    ratios[verb].push(perSecond / cp.perSecond);
    print(
      `${verb.padEnd(12)} ${Math.round(perSecond)} MiB/s, ` +
        `${(perSecond / cp.perSecond).toFixed(2)} x cp, ${(perSecond / tls).toFixed(2)} x TLS; ` +
        `peak memory ${peak} MiB, broker ${await peakMib(broker.pid)} MiB`,
    );
  }
}
for (const [verb, all] of Object.entries(ratios)) {
  print(`${verb}: ${median(all)!.toFixed(2)} x cp (median of ${rounds} rounds)`);
}
await printBackupAges(5 * rounds);
