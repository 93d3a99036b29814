// Runs `felix mirror` in the test's process, between brokers that may be in memory. The commands
// get their clients from the test, since flags cannot name an in-memory network.

import type { ConnectOptions, FelixClient } from "@felix/client";
import { Call } from "../../cli/call.ts";
import { parseCommandLine } from "../../cli/command_line.ts";
import { exitCodeOf } from "../../cli/exit_code.ts";
import type { CommandHost } from "../../cli/host.ts";
import { clusterOf } from "../../cli/mirror/client_cluster.ts";
import { MIRROR_COMMANDS } from "../../cli/mirror/mirror_commands.ts";
import { runMirrors } from "../../cli/mirror/run_mirrors.ts";
import { connectTo } from "./dev_client.ts";
import type { Outcome } from "./felix_command.ts";
import { DevBroker } from "./servers.ts";

const NAMESPACE = "mirrored";

/** A broker that stands for a cluster, and a client of it. */
export class Site implements AsyncDisposable {
  /** The options with which commands connect to this site. */
  options: Partial<ConnectOptions> = {};

  private constructor(readonly broker: DevBroker, readonly client: FelixClient) {}

  /** Starts a site with durable streams, as a catalog file lists them. */
  static async start(...listed: readonly object[]): Promise<Site> {
    const streams = listed.map((stream) => ({ durable: true, ...stream }));
    const namespaces = [{ name: NAMESPACE, streams, caches: [{ name: "felix-mirrors" }] }];
    const catalog = { tenants: [{ id: "t1", namespaces }] };
    const broker = await DevBroker.start({ durable: true, catalog });
    return new Site(broker, await connectTo(broker, { namespace: NAMESPACE }));
  }

  connect(asked: Partial<ConnectOptions> = {}): Promise<FelixClient> {
    return connectTo(this.broker, { namespace: NAMESPACE, ...this.options, ...asked });
  }

  /** Shard 0 of a stream with its reserved headers, as a mirror reads and writes it. */
  stored(stream: string) {
    return clusterOf(this.client).stream(stream).shard(0);
  }

  async texts(stream: string, shard = 0): Promise<string[]> {
    return (await this.client.stream(stream).read({ shard })).records.map((each) => each.text());
  }

  /** Runs `felix mirror LINE` against this site. `--source` names `source`. */
  async mirror(line: string, source?: Site, own: Partial<CommandHost> = {}): Promise<Outcome> {
    let out = "";
    let err = "";
    const host = {
      environment: {},
      out: (text: string) => void (out += text),
      err: (text: string) => void (err += text),
      ...own,
    } as CommandHost;
    try {
      const parsed = parseCommandLine(MIRROR_COMMANDS, ["mirror", ...line.split(" ")]);
      if ("help" in parsed) throw new Error(`${line} is no command`);
      const call = new Call(host, parsed.args, parsed.flags);
      call.connect = (asked) => this.connect(asked);
      const { broker: addresses, tenant, token } = this.broker;
      call.connectOptions = () =>
        Promise.resolve({ addresses, tenant, token, namespace: NAMESPACE });
      await (source ? runMirrors(call, () => source.connect()) : parsed.command.run(call));
      return { code: 0, out, err };
    } catch (error) {
      return { code: exitCodeOf(error), out, err: `${err}felix: ${(error as Error).message}\n` };
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client.close();
    await this.broker[Symbol.asyncDispose]();
  }
}
