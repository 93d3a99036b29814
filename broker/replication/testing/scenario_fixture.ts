// A few replicas of one log in memory, driven by lines of text. Log notation: `1.abc 2.!d` holds
// `a`, `b`, `c` of generation 1, then the start record and `d` of generation 2. Used by tests only.

import { LogStore, RecordKind, SimulatedDisk } from "@felix/storage";
import type { NewRecord, SegmentLog } from "@felix/storage";
import { ReplicaLog } from "../replica_log.ts";
import type { Leadership, LogAnswer, LogRequest } from "../messages.ts";
import { takeLead } from "../reconcile_logs.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const decoder = new TextDecoder();

/** The named replicas of one test scenario, which is executed line by line. */
export class Scenario {
  readonly #replicas = new Map<string, ReplicaLog>();

  /** Executes one line of a scenario and returns its output. */
  async play(line: string): Promise<string[]> {
    const [name, word, ...rest] = line.split(/\s+/) as [string, string, ...string[]];
    switch (word) {
      case "=":
        this.#replicas.set(name, new ReplicaLog(await logOf(rest)));
        return [];
      case "commit":
        await this.#log(name).generations.advance(Number(rest[0]));
        return [];
      case "holds":
        await this.#log(name).generations.hold(true);
        return [];
      case "trim":
        await this.#log(name).trimBefore(Number(rest[0]));
        return [await this.#show(name)];
      case "leads":
        return await this.#lead({ node: name, generation: Number(rest[0]) }, rest.slice(1));
      default: {
        // `b 5 fence a`: b, leader of generation 5, fences a.
        const sender = { node: name, generation: Number(word) };
        const [kind, to, at = "0"] = rest as [string, string, string?];
        const answer = await this.#ask(sender, kind, to, Number(at));
        return [textOf(answer), await this.#show(to)];
      }
    }
  }

  #log(name: string): SegmentLog {
    return this.#replicas.get(name)!.log;
  }

  async #ask(sender: Leadership, kind: string, to: string, at: number): Promise<LogAnswer> {
    const request = async (): Promise<LogRequest> => {
      if (kind === "fence") return { kind };
      if (kind === "fetch") return { kind, from: at, maxBytes: 1000 };
      if (kind === "bootstrap" || kind === "rebuild") return { kind, base: at };
      const batch = await this.#replicas.get(sender.node)!.read(at, 1000, { isWhole: true });
      return { kind: "records", batch };
    };
    return await this.#replicas.get(to)!.answer(sender, await request());
  }

  async #lead(self: Leadership, voters: readonly string[]): Promise<string[]> {
    const ask = (node: string, request: LogRequest): Promise<LogAnswer | null> =>
      this.#replicas.get(node)?.answer(self, request) ?? Promise.resolve(null);
    const taken = await takeLead(this.#replicas.get(self.node)!, self, voters, ask);
    const detail = taken.kind === "leads"
      ? ` from ${taken.start} on`
      : taken.kind === "failed"
      ? `: ${taken.reason}`
      : "";
    return [`${taken.kind}${detail}`, await this.#show(self.node)];
  }

  async #show(name: string): Promise<string> {
    const log = this.#log(name);
    const { records } = await log.read(log.base);
    let text = log.base === 0 ? "" : ` from ${log.base}:`;
    let last: number | null = -1;
    for (const { offset, kind, payload } of records) {
      const writer = log.generations.of(offset);
      if (writer !== last) text += ` ${writer ?? "?"}.`;
      last = writer;
      text += kind === RecordKind.generationStart ? "!" : decoder.decode(payload);
    }
    return `${name} =${text}`;
  }
}

function textOf(answer: LogAnswer): string {
  switch (answer.kind) {
    case "stored":
      return `stored to ${answer.durable}`;
    case "fenced":
      return `promised: ends at ${answer.end}, generation ${answer.lastGeneration ?? "lost"}`;
    case "fetched":
      return `${answer.batch.records.length} records from ${answer.batch.first} on`;
    case "refused":
      return `${answer.code}: ${answer.detail}`;
  }
}

async function logOf(stretches: readonly string[]): Promise<SegmentLog> {
  const store = await LogStore.open({
    disk: new SimulatedDisk(),
    root: "/data",
    // Use tiny segments of one or two records, so that a log can be trimmed anywhere.
    settings: { segmentBytes: 70 },
    nowMicros: () => 1,
    owner: null,
  });
  const log = await store.openLog("streams", KEY);
  for (const stretch of stretches) {
    const [generation, texts] = stretch.split(".") as [string, string];
    await log.generations.label(log.tail, [{ generation: Number(generation), start: log.tail }]);
    for (const text of texts) await log.append([recordOf(text, Number(generation))]);
  }
  return log;
}

function recordOf(text: string, generation: number): NewRecord {
  if (text !== "!") return { payload: new TextEncoder().encode(text) };
  const payload = new Uint8Array(8);
  payload[7] = generation;
  return { payload, kind: RecordKind.generationStart };
}
