// The forms in which earlier releases took a replicated shard's committers, and their conversion.
// Programs that embed a broker may still pass them.

import type { LogCommitter } from "@felix/storage";
import type { Committer } from "./committer.ts";
import type { LedCache } from "./cache/cache_registry.ts";
import type { JournalLeader, JournalLogName } from "./queue/journal/group_journal.ts";

/** @deprecated A `Committer` up to 0.3.0. */
export interface PromisingCommitter extends Pick<LogCommitter, "commit"> {
  readonly durable: number;
}

/** @deprecated A `JournalLeader` of 0.2.0. */
export interface KeptJournal extends Pick<JournalLeader, "open"> {
  readonly keepers: Readonly<Record<JournalLogName, LogCommitter>>;
  secureStream(next: number): Promise<void>;
}

type LedLog = LedCache["cache"];
type KeptLog = Omit<LedLog, "committer"> & { readonly keeper: LogCommitter };

/** @deprecated A `LedCache` up to 0.2.0. */
export interface KeptCache extends Pick<LedCache, "isLed"> {
  readonly cache: KeptLog;
  readonly counters: KeptLog;
}

export function asCommitter(given: Committer | PromisingCommitter): Committer {
  if ("whenCommitted" in given) return given;
  return {
    get durable() {
      return given.durable;
    },
    whenCommitted: (next, done) => void given.commit({ next }).then(() => done(null), done),
  };
}

export function asJournalLeader(given: JournalLeader | KeptJournal): JournalLeader {
  if ("committer" in given) return given;
  const secure = (next: number) => given.secureStream(next);
  const stream: LogCommitter = { commit: ({ next }) => secure(next), secure };
  return {
    open: (name) => given.open(name),
    committer: (name) => name === "stream" ? stream : given.keepers[name],
  };
}

export function asLedCache(given: LedCache | KeptCache): LedCache {
  const led = (log: LedLog | KeptLog): LedLog =>
    "committer" in log ? log : { log: log.log, lead: log.lead, committer: log.keeper };
  return { cache: led(given.cache), counters: led(given.counters), isLed: given.isLed };
}
