// Checks for two faults of the runtime's `node:tls` server: it ignores `pause()`, and it does not
// verify the client certificate of a resumed session. For listeners that a test runs on loopback.

import { REPOSITORY_ROOT } from "../repository.ts";

const MIB = 2 ** 20;

/** A client's certificate, key and trusted CA, as PEM. */
type ClientTls = Readonly<Record<"cert" | "key" | "ca", string>>;

/**
 * Whether each port answers a request, tried in order on a new connection each. The client resumes
 * the TLS session of the previous connection, even if that went to another port.
 */
export async function answeredInTurn(
  ports: readonly number[],
  { ca, ...pair }: ClientTls | Pick<ClientTls, "ca">,
): Promise<boolean[]> {
  using client = Deno.createHttpClient({ caCerts: [ca], ...pair, poolMaxIdlePerHost: 0 });
  const answered: boolean[] = [];
  for (const port of ports) {
    const response = await fetch(`https://127.0.0.1:${port}`, { client }).catch(() => null);
    await response?.arrayBuffer();
    answered.push(response !== null);
  }
  return answered;
}

/**
 * Sends `head`, then 256 MiB of `filler` without reading, and returns by how many MiB the server's
 * resident memory grew. `source` is a module that defines `listener`; it runs in its own process.
 */
export async function memoryGrowthMib(
  source: string,
  { ca, ...pair }: ClientTls,
  head: string,
  filler = "x",
): Promise<number> {
  const program = `${source}
    const before = Deno.memoryUsage().rss;
    console.log(String(listener.port));
    await Deno.stdin.read(new Uint8Array(1));
    console.log(String(Deno.memoryUsage().rss - before));
    Deno.exit();`;
  await using child = new Deno.Command(Deno.execPath(), {
    args: ["eval", program],
    cwd: REPOSITORY_ROOT,
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const output = child.stdout.getReader();
  const nextNumber = async () => parseInt(new TextDecoder().decode((await output.read()).value));
  const port = await nextNumber();
  const connection = await Deno.connectTls({ hostname: "127.0.0.1", port, caCerts: [ca], ...pair });
  const writer = connection.writable.getWriter();
  const chunk = new TextEncoder().encode(filler.repeat(Math.ceil(MIB / filler.length)));
  try {
    await writer.write(new TextEncoder().encode(head));
    for (let sent = 0; sent < 256; sent++) await writer.write(chunk);
  } catch {
    // The server may close the connection, which also bounds its memory.
  }
  await child.stdin.close();
  const growth = await nextNumber();
  await Promise.allSettled([output.cancel(), writer.abort(), child.status]);
  return growth / MIB;
}
