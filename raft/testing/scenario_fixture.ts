// Runs a scenario on a few members, one command at a time, and reports the effects line by line.
// Messages stay in flight until a command delivers or drops them; nothing happens on its own.

import { RaftCore } from "../core/raft_core.ts";
import { encodeConfiguration } from "../core/configuration.ts";
import { EntryKind } from "../core/entry.ts";
import type { MemberId } from "../core/entry.ts";
import type { JournalRecord } from "../core/journal_record.ts";
import type { MembershipChange } from "../core/membership.ts";
import type { Message } from "../core/messages.ts";
import type { Write } from "../core/outbox.ts";
import { encodeSnapshot } from "../snapshot/format.ts";
import { Volume } from "../../tests/simulation/raft/volume.ts";

const TIMING = { heartbeatMs: 100, electionMinMs: 1000, electionMaxMs: 2000 };
const LIMITS = { entries: 3, bytes: 1000, pieceBytes: 200 };

interface Player {
  /** The member's own clock. */
  nowMs: number;
  volume: Volume;
  core: RaftCore | null;
  /** The write in flight, not yet durable. */
  writing: Write | null;
  /** Writes complete only on the `write` command. */
  slow: boolean;
  /** The one-line description of this member's Raft state that was printed last. */
  seen: string;
}

export class Scenario {
  readonly #players = new Map<MemberId, Player>();
  #flight: Message[] = [];
  #cut = new Set<string>();
  #lines: string[] = [];

  /** Runs one command and returns its output lines. */
  play(line: string): string[] {
    const [command = "", ...words] = line.split(" ");
    const run = COMMANDS[command];
    if (run === undefined) return [`unknown command ${command}`];
    this.#lines = [];
    run(this, words);
    for (const id of this.#players.keys()) this.#look(id);
    return this.#lines;
  }

  /** Founds a group of voters. */
  found(ids: readonly MemberId[]): void {
    const voters = ids.map((id) => ({ id, address: `m${id}` }));
    const data = encodeConfiguration({ voters, learners: [] });
    const entry = { index: 1, term: 1, kind: EntryKind.configuration, data };
    for (const id of ids) {
      this.#add(id, [
        { kind: "hard_state", term: 1, vote: 0 },
        { kind: "entry", entry },
        { kind: "commit_hint", index: 1 },
      ]);
    }
  }

  /** Adds a member with an empty volume. */
  join(id: MemberId): void {
    const journal = (this.#players.get(id)?.volume.journalId ?? `${id}`) + "+";
    this.#add(id, [{ kind: "vote_withheld", withheld: true }], journal);
  }

  /** Appends an entry for each of `terms` to the member's stored log, and restarts the member. */
  setLog(id: MemberId, terms: readonly number[]): void {
    const { volume } = this.#players.get(id)!;
    for (const term of terms) {
      const index = volume.last + 1;
      if (term > volume.term) volume.add({ kind: "hard_state", term, vote: 0 });
      const data = new TextEncoder().encode(`${term}.${index}`);
      volume.add({ kind: "entry", entry: { index, term, kind: EntryKind.command, data } });
    }
    this.start(id);
  }

  start(id: MemberId): void {
    const player = this.#players.get(id)!;
    player.writing = null;
    player.core = new RaftCore({
      id,
      timing: TIMING,
      random: () => id / 10,
      restored: player.volume.restored(),
      nowMs: player.nowMs,
      level: 1,
      limits: LIMITS,
    });
    player.seen = summary(player.core);
  }

  /** Rolls the member's volume back so that its log ends at `last`. */
  restore(id: MemberId, last: number): void {
    const { volume } = this.#players.get(id)!;
    volume.add({ kind: "truncate", from: last + 1, term: volume.term });
    this.start(id);
  }

  /** Simulates a power loss; a write in flight is lost. */
  crash(id: MemberId): void {
    const player = this.#players.get(id)!;
    player.core = null;
    player.writing = null;
    this.say(`${id} is down`);
  }

  act(id: MemberId, action: (core: RaftCore, nowMs: number) => unknown): void {
    const { core, nowMs } = this.#players.get(id)!;
    if (core === null) return this.say(`${id} is down`);
    const answer = action(core, nowMs);
    if (answer !== undefined) this.say(`${id} answers ${JSON.stringify(answer)}`);
    this.#look(id);
  }

  /** Advances the clocks of these members, or of all, and ticks them. */
  wait(ms: number, ids: readonly MemberId[]): void {
    const waiting = ids.length > 0 ? ids : [...this.#players.keys()];
    for (const id of waiting) this.#players.get(id)!.nowMs += ms;
    for (const id of waiting) this.act(id, (core, nowMs) => core.tick(nowMs));
  }

  /** Advances a member's clock without running its timers. */
  pass(ms: number, id: MemberId): void {
    this.#players.get(id)!.nowMs += ms;
  }

  /** Makes a member campaign until it leads, printing only the outcome. */
  elect(id: MemberId): void {
    for (let attempts = 0; this.#players.get(id)!.core?.role !== "leader"; attempts++) {
      if (attempts > 5) return this.say(`${id} cannot win`);
      this.wait(2000, [id]);
      this.settle();
    }
    this.#lines = [summary(this.#players.get(id)!.core!)];
  }

  /** Moves a member to a newer term. */
  setTerm(id: MemberId, term: number): void {
    this.#players.get(id)!.volume.add({ kind: "hard_state", term, vote: 0 });
    this.start(id);
  }

  /** Sets whether a member's writes wait for the `write` command or complete instantly. */
  slowDown(id: MemberId, slow: boolean): void {
    this.#players.get(id)!.slow = slow;
  }

  /** Completes the write in flight. */
  write(id: MemberId): void {
    const player = this.#players.get(id)!;
    const { writing, core } = player;
    if (writing === null || core === null) return this.say(`${id} writes nothing`);
    player.writing = null;
    for (const record of writing.records) player.volume.add(record);
    core.persisted(writing.sequence, player.nowMs);
    this.#look(id);
  }

  /** Cuts the given one-way links; an empty list heals all links. */
  cut(links: readonly string[]): void {
    this.#cut = new Set(links);
  }

  /** Removes and returns the in-flight messages that match `pattern`, oldest first. */
  pick(pattern: string): Message[] {
    const picked = this.#flight.filter((message) => fits(message, pattern));
    this.#flight = this.#flight.filter((message) => !picked.includes(message));
    return picked;
  }

  /** Puts messages back into flight. */
  keep(messages: readonly Message[]): void {
    this.#flight.unshift(...messages);
  }

  deliver(messages: readonly Message[]): void {
    for (const message of messages) {
      if (this.#players.get(message.to)?.core === null) continue;
      this.act(message.to, (core, nowMs) => core.receive(message, nowMs));
    }
  }

  /** Delivers messages until none is in flight. */
  settle(): void {
    for (let rounds = 0; this.#flight.length > 0; rounds++) {
      if (rounds > 200) return this.say("it does not settle");
      this.deliver(this.pick(""));
    }
  }

  /** Snapshots all committed entries and compacts the log up to `purge`. */
  snapshot(id: MemberId, purge: number): void {
    this.act(id, (core) => {
      const { log, commit } = core.state;
      const position = { index: commit, term: log.termAt(commit)! };
      const state = new TextEncoder().encode("state".repeat(60));
      core.snapshotTaken(encodeSnapshot(position, log.configurationAt(commit), state), purge);
    });
  }

  /** Prints every member's log and state. */
  describe(): void {
    for (const [id, { core }] of this.#players) {
      if (core === null) this.say(`${id} is down`);
      else {
        const { log, commit, term, vote, leader, role } = core.state;
        const terms = [];
        for (let index = log.before.index + 1; index <= log.last; index++) {
          terms.push(log.termAt(index));
        }
        const begin = log.before.index === 0 ? "" : `after ${log.before.index}: `;
        const who = `${role}, term ${term}, vote ${vote}, leader ${leader}`;
        this.say(`${id} ${who}; commit ${commit}; log ${begin}${terms.join(" ")}`);
      }
    }
  }

  say(line: string): void {
    this.#lines.push(line);
  }

  #add(id: MemberId, records: readonly JournalRecord[], journalId = `${id}`): void {
    const volume = new Volume(journalId, records);
    this.#players.set(id, { volume, core: null, writing: null, slow: false, seen: "", nowMs: 0 });
    this.start(id);
  }

  /** Prints a member's state changes and outgoing messages. */
  #look(id: MemberId): void {
    const player = this.#players.get(id)!;
    const { core } = player;
    if (core === null) return;
    const { write, messages, reads } = core.take();
    const state = summary(core);
    if (state !== player.seen) this.say(state);
    player.seen = state;
    for (const { context, index } of reads) this.say(`${id} read ${context}: ${index}`);
    for (const message of messages) {
      const cut = this.#cut.has(`${message.from}>${message.to}`);
      this.say(`  ${describe(message)}${cut ? " (lost)" : ""}`);
      if (!cut) this.#flight.push(message);
    }
    if (write === null) return;
    player.writing = write;
    if (player.slow) this.say(`${id} writes ${write.records.map(({ kind }) => kind).join(", ")}`);
    else this.write(id);
  }
}

function summary(core: RaftCore): string {
  const { id, role, term, commit, log: { configuration } } = core.state;
  const ids = (members: readonly { id: MemberId }[]) =>
    members.map((member) => member.id).join(" ");
  const learners = configuration.learners.length > 0 ? ` + ${ids(configuration.learners)}` : "";
  const members = `members ${ids(configuration.voters)}${learners}`;
  return `${id} is ${role} in term ${term}, committed ${commit}, ${members}`;
}

/** Matches a message against `1>2`, `append_request` or both; an empty pattern matches all. */
function fits({ from, to, kind }: Message, pattern: string): boolean {
  return pattern.split(" ").every((word) =>
    word === "" || word === kind || word === `${from}>${to}` || word === `>${to}` ||
    word === `${from}>`
  );
}

function describe(message: Message): string {
  const { from, to, term, kind } = message;
  const head = `${from}>${to} ${kind} term ${term}`;
  switch (message.kind) {
    case "vote_request": {
      const flags = (message.pre ? " pre" : "") + (message.transfer ? " transfer" : "");
      return `${head}${flags}, log ${message.lastIndex}/${message.lastTerm}`;
    }
    case "vote_response":
      return `${head}${message.pre ? " pre" : ""}, ${message.granted ? "yes" : "no"}`;
    case "append_request": {
      const terms = message.entries.map((entry) => entry.term).join(" ");
      const entries = terms === "" ? "nothing" : `entries ${terms}`;
      const place = `after ${message.prevIndex}/${message.prevTerm}`;
      return `${head} ${entries} ${place}, commit ${message.commit}`;
    }
    case "append_response": {
      const { ok, matchIndex, rejectedPrev, conflictIndex, conflictTerm } = message;
      if (ok) return `${head}, match ${matchIndex}`;
      return `${head}, no ${rejectedPrev}, try ${conflictIndex}/${conflictTerm}`;
    }
    case "snapshot_request":
      return `${head} ${message.index}/${message.indexTerm}, from byte ${message.offset}`;
    case "snapshot_response":
      return `${head} ${message.index}, ${message.done ? "done" : `next ${message.nextOffset}`}`;
    case "read_request":
      return `${head} ${message.context}${message.catchUp ? " catch up" : ""}`;
    case "read_response":
      return `${head} ${message.context}: ${message.index}`;
    case "timeout_now":
      return head;
  }
}

type Command = (scenario: Scenario, words: readonly string[]) => void;

const text = (words: readonly string[]) => words.join(" ");

const COMMANDS: Readonly<Record<string, Command>> = {
  members: (scenario, ids) => scenario.found(ids.map(Number)),
  join: (scenario, [id]) => scenario.join(Number(id)),
  log: (scenario, [id, ...terms]) => scenario.setLog(Number(id), terms.map(Number)),
  restore: (scenario, [id, last]) => scenario.restore(Number(id), Number(last)),
  term: (scenario, [id, term]) => scenario.setTerm(Number(id), Number(term)),
  elect: (scenario, [id]) => scenario.elect(Number(id)),
  wait: (scenario, [ms, ...ids]) => scenario.wait(Number(ms), ids.map(Number)),
  pass: (scenario, [ms, id]) => scenario.pass(Number(ms), Number(id)),
  /** Triggers this member's election timeout. */
  timeout: (scenario, [id]) => scenario.wait(2000, [Number(id)]),
  deliver: (scenario, pattern) => scenario.deliver(scenario.pick(text(pattern))),
  /** Delivers only the oldest in-flight message that matches `pattern`. */
  next: (scenario, pattern) => {
    const [first, ...others] = scenario.pick(text(pattern));
    scenario.keep(others);
    scenario.deliver(first === undefined ? [] : [first]);
  },
  /** Delivers the matching messages and leaves duplicates of them in flight. */
  repeat: (scenario, pattern) => {
    const messages = scenario.pick(text(pattern));
    scenario.deliver(messages);
    scenario.keep(messages);
  },
  drop: (scenario, pattern) => {
    scenario.say(`${scenario.pick(text(pattern)).length} lost`);
  },
  settle: (scenario) => scenario.settle(),
  cut: (scenario, links) => scenario.cut(links),
  propose: (scenario, [id, ...words]) =>
    scenario.act(Number(id), (core) => core.propose(new TextEncoder().encode(text(words)))),
  read: (scenario, [id, context]) => scenario.act(Number(id), (core) => core.read(Number(context))),
  transfer: (scenario, [id, to]) =>
    scenario.act(Number(id), (core) => core.transfer(to === undefined ? undefined : Number(to))),
  change: (scenario, [id, kind, member, force]) =>
    scenario.act(Number(id), (core) => {
      const target = { id: Number(member), member: { id: Number(member), address: `m${member}` } };
      const change = kind === "add_learner" || kind === "move"
        ? { kind, member: target.member }
        : { kind, id: target.id };
      return core.changeMembership(change as MembershipChange, force === "force");
    }),
  unreachable: (scenario, [id, to]) =>
    scenario.act(Number(id), (core) => core.unreachable(Number(to))),
  snapshot: (scenario, [id, purge]) => scenario.snapshot(Number(id), Number(purge)),
  slow: (scenario, [id]) => scenario.slowDown(Number(id), true),
  fast: (scenario, [id]) => scenario.slowDown(Number(id), false),
  write: (scenario, [id]) => scenario.write(Number(id)),
  crash: (scenario, [id]) => scenario.crash(Number(id)),
  start: (scenario, [id]) => scenario.start(Number(id)),
  status: (scenario) => scenario.describe(),
};
