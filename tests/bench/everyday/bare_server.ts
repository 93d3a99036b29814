// A minimal server with one log per queue: it appends, forwards to the other servers, and responds
// once a majority has fsynced. It has no checksums, indexes or job states. Arguments: certificate,
// key, CA file, and the path prefix of its log files. It prints its port, and then reads the other
// servers' ports from stdin.

import { fdatasync, fdatasyncSync, openSync, readFileSync, writeSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { linesOf, sendLine } from "../worker.ts";
import { BareLink, Kind } from "./bare_protocol.ts";

const [cert, key, caFile, path] = Deno.args as [string, string, string, string];
const VALUE = new Uint8Array(256);
const logs: Log[] = [];
const followers: BareLink[] = [];
/** Number of logs with jobs that are not fsynced yet. */
let busyLogs = 0;

/** One queue's log file on this baseline server; its positions count jobs, not bytes. */
class Log {
  readonly #file: number;
  #unwritten: Uint8Array[] = [];
  #isBusy = false;
  #synced = 0;
  #answered = 0;
  readonly #followed: number[];

  constructor(readonly queue: number, readonly writer: BareLink, replicas: number) {
    this.#file = openSync(`${path}-${queue}`, "a");
    this.#followed = Array(replicas).fill(0);
  }

  append(job: Uint8Array): void {
    this.#unwritten.push(job);
    if (this.#isBusy) return;
    this.#isBusy = true;
    busyLogs++;
    queueMicrotask(() => this.#sync());
  }

  followed(follower: number): void {
    this.#followed[follower]!++;
    this.#answer();
  }

  #sync(): void {
    const jobs = this.#unwritten;
    this.#unwritten = [];
    writeSync(this.#file, Buffer.concat(jobs));
    const done = (error: Error | null): void => {
      if (error !== null) throw error;
      this.#synced += jobs.length;
      this.#answer();
      if (this.#unwritten.length > 0) return this.#sync();
      this.#isBusy = false;
      busyLogs--;
    };
    // Fsync on the thread pool, except for a single job with no followers and no other busy log:
    // then a synchronous fsync is faster.
    if (jobs.length > 1 || busyLogs > 1 || followers.length > 0) return fdatasync(this.#file, done);
    fdatasyncSync(this.#file);
    done(null);
  }

  #answer(): void {
    const followed = this.#followed.length === 0 ? Infinity : Math.max(...this.#followed);
    for (; this.#answered < Math.min(this.#synced, followed); this.#answered++) {
      this.writer.send(Kind.answer, this.queue);
    }
  }
}

const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (socket) => {
  new BareLink(socket, (kind, queue, body, link) => {
    if (kind === Kind.get) return link.send(Kind.answer, queue, VALUE);
    const replicas = kind === Kind.add ? followers : [];
    for (const follower of replicas) follower.send(Kind.replicate, queue, body);
    (logs[queue] ??= new Log(queue, link, replicas.length)).append(body);
  });
});
server.listen(0, "127.0.0.1", () => sendLine({ port: (server.address() as AddressInfo).port }));
for await (const line of linesOf(Deno.stdin.readable)) {
  for (const [at, port] of (JSON.parse(line).followers as number[]).entries()) {
    const options = { host: "127.0.0.1", port, servername: "localhost", ca: readFileSync(caFile) };
    followers.push(new BareLink(connect(options), (_, queue) => logs[queue]!.followed(at)));
  }
  sendLine({ ok: true });
}
Deno.exit();
