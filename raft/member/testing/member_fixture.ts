// Members in one process for tests: real connections on loopback, simulated disks, short waits.

import { SimulatedDisk } from "@felix/storage";
import type { Member } from "../../core/configuration.ts";
import { KeyValueMachine } from "../../machine/key_value_machine.ts";
import { freePorts } from "../../../tests/support/free_ports.ts";
import { RaftMember } from "../raft_member.ts";
import type { MemberSettings } from "../settings.ts";

/** A member and the internals that tests inspect. */
export interface TestMember {
  readonly id: number;
  disk: SimulatedDisk;
  machine: KeyValueMachine;
  running: RaftMember | null;
  /** The fatal error that stopped the member, if any. */
  failure: unknown;
}

/** A Raft group in one process, for tests. */
export class TestGroup implements AsyncDisposable {
  readonly members: readonly Member[];
  readonly all: readonly TestMember[];

  private constructor(members: readonly Member[], readonly settings: Partial<MemberSettings>) {
    this.members = members;
    this.all = members.map(({ id }) => ({
      id,
      disk: new SimulatedDisk(),
      machine: new KeyValueMachine(),
      running: null,
      failure: null,
    }));
  }

  /** Creates a group of `size` members without starting them. */
  static async of(size: number, settings: Partial<MemberSettings> = {}): Promise<TestGroup> {
    const ports = await freePorts(size);
    const members = ports.map((port, at) => ({ id: at + 1, address: `127.0.0.1:${port}` }));
    return new TestGroup(members, settings);
  }

  /** Starts a member; `settings` apply to it only. */
  async start(id: number, settings: Partial<MemberSettings> = {}): Promise<RaftMember> {
    const member = this.all[id - 1]!;
    const port = Number(this.members[id - 1]!.address.split(":")[1]);
    member.machine = new KeyValueMachine();
    member.running = await RaftMember.start({
      settings: {
        memberId: id,
        clusterId: "test",
        directory: "/raft",
        members: this.members,
        hostname: "127.0.0.1",
        port,
        token: "a token for the members of a test",
        tls: null,
        initialState: "new",
        timing: { heartbeatMs: 30, electionMinMs: 150, electionMaxMs: 300 },
        snapshots: { everyEntries: 50, everyBytes: 2 ** 20, keptEntries: 20 },
        writeTimeoutMs: 10_000,
        readyMaxLag: 1000,
        ...this.settings,
        ...settings,
      },
      machine: member.machine,
      answer: (question) => Promise.resolve(new Uint8Array([id, ...question])),
      disk: member.disk,
      tell: () => {},
      failed: (error) => member.failure = error,
    });
    return member.running;
  }

  async startAll(): Promise<RaftMember[]> {
    return await Promise.all(this.all.map(({ id }) => this.start(id)));
  }

  /** Shuts a member down gracefully. */
  async stop(id: number): Promise<void> {
    const member = this.all[id - 1]!;
    await member.running?.close();
    member.running = null;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map(({ id }) => this.stop(id)));
  }
}
