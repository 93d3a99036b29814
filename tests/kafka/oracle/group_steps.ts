// Steps of a group with up to two members. Rule: a step ends with no request waiting, so that the
// next one finds the same group on both servers.

import { ErrorCode, type PartialRequest } from "@felix/kafka";
import { bytes } from "../client.ts";
import { type Member, PARTITIONS, type Session, type Step } from "./session.ts";

type Join = PartialRequest<"JoinGroup">;

/** A consumer's subscription to no topics, in version 0. */
const SUBSCRIPTION = Uint8Array.of(0, 0, 0, 0, 0, 0, 255, 255, 255, 255);
const PROTOCOL = { protocolType: "consumer", protocolName: "range" };
const JOIN: Join = {
  sessionTimeoutMs: 120_000,
  rebalanceTimeoutMs: 120_000,
  protocolType: "consumer",
  protocols: [{ name: "range", metadata: SUBSCRIPTION }],
};

/** The member that subscribed to a session's topic in its last rebalance. */
const subscribers = new WeakMap<Session, Member | undefined>();

/** Sends JoinGroup, and again if the server hands out a member id. */
async function join(s: Session, member: Member, version: number, more: Join = {}) {
  const { client, memberId, groupInstanceId } = member;
  const body = { ...JOIN, groupId: s.name, memberId, groupInstanceId, ...more };
  let response = await client.ask("JoinGroup", body, version);
  if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
    response = await client.ask("JoinGroup", { ...body, memberId: response.memberId }, version);
  }
  if (response.errorCode !== ErrorCode.NONE) return response;
  Object.assign(member, { memberId: response.memberId, generationId: response.generationId });
  return response;
}

async function newMember(s: Session, groupInstanceId: string | null): Promise<Member> {
  return { client: await s.connect(), groupInstanceId, memberId: "", generationId: -1 };
}

/** The group's state and its number of members. */
async function described(s: Session): Promise<[string, number]> {
  const [group] = (await s.send("DescribeGroups", { groups: [s.name] }, 5)).groups;
  return [group!.groupState, group!.members.length];
}

/** Who a request claims to be from: a member if there is one, perhaps with a mistake. */
function sender(s: Session) {
  const { memberId = "", generationId = -1, groupInstanceId = null } = s.members[0] ?? {};
  if (s.members.length === 0) s.choices.push("no members");
  return s.vary({ groupId: s.name, memberId, generationId, groupInstanceId }, {
    "unknown group": { groupId: `${s.name}-unknown` },
    "unknown member": { memberId: "unknown" },
    "unknown instance": { groupInstanceId: "unknown" },
    "outsider": { memberId: "", generationId: -1, groupInstanceId: null },
    "outsider of generation 0": { memberId: "", generationId: 0, groupInstanceId: null },
    "no generation": { generationId: -1 },
    "later generation": { generationId: generationId + 2 },
  });
}

export const GROUP_STEPS: Readonly<Record<string, Step>> = {
  async findCoordinator(s) {
    const { key, keyType } = s.vary({ key: s.name, keyType: 0 }, {
      "empty group name": { key: "" },
      "transaction": { keyType: 1 },
    });
    await s.ask("FindCoordinator", { key, keyType, coordinatorKeys: [key] });
  },

  /** Another member joins if there is room, and all complete a rebalance. */
  async rebalance(s) {
    const { members, name: groupId } = s;
    const instance = s.random.chance(0.3) ? `instance-${s.random.below(1e9)}` : null;
    if (members.length < 2) members.push(await newMember(s, instance));
    const versions = members.map((it) => s.version("JoinGroup", it.groupInstanceId ? 5 : 0));
    // A new member starts a rebalance by joining, and an old one by changing its subscription.
    const topics = s.random.pick([[0], [1, 0, groupId.length, ...bytes(groupId)]]);
    const metadata = Uint8Array.of(0, 0, 0, 0, 0, ...topics, 0, 0, 0, 1, members[0]!.generationId);
    const changed = { protocols: [{ name: "range", metadata }] };
    const starter = members.at(-1)!.memberId === "" ? members.length - 1 : 0;
    subscribers.set(s, topics.length > 1 ? members[starter] : undefined);
    const started = join(s, members[starter]!, versions[starter]!, changed);
    started.catch(() => {});
    if (members.length > 1) {
      await s.until(
        "the rebalance",
        async () => `${await described(s)}` === "PreparingRebalance,2",
      );
    }
    const joined = await Promise.all(
      members.map((member, at) => at === starter ? started : join(s, member, versions[at]!)),
    );
    s.see("JoinGroup", joined.map((each) => ({ ...each, members: each.members.length })));
    if (s.random.chance(0.2)) return void s.choices.push("without SyncGroup");
    const assignments = members.map(({ memberId }, at) => (
      { memberId, assignment: bytes(`${at}`) }
    ));
    const synced = members.map(({ client, ...member }) =>
      client.ask(
        "SyncGroup",
        { groupId, ...member, ...PROTOCOL, assignments },
        s.version("SyncGroup"),
      )
    );
    s.see("SyncGroup", await Promise.all(synced));
  },

  async refusedJoin(s) {
    const refused = s.vary<Join>({ memberId: "unknown" }, {
      "empty group name": { groupId: "" },
      "short session": { sessionTimeoutMs: 10 },
      "long session": { sessionTimeoutMs: 2 ** 31 - 1 },
      "no protocols": { memberId: "", protocols: [] },
      "no protocol type": { memberId: "", protocolType: "" },
      ...s.members.length > 0 && {
        "other protocol": { memberId: "", protocols: [{ name: "other", metadata: SUBSCRIPTION }] },
        "other protocol type": { memberId: "", protocolType: "connect" },
      },
    });
    await s.ask("JoinGroup", { ...JOIN, groupId: s.name, ...refused });
  },

  /** A member stalls until its session has expired, and then continues. */
  async stall(s) {
    if (s.members.length > 0 || s.random.chance(0.7)) return;
    const member = await newMember(s, null);
    await join(s, member, s.version("JoinGroup"), { sessionTimeoutMs: 1000 });
    await s.until("the session to expire", async () => (await described(s))[0] === "Empty");
    const { client, memberId, generationId: generation } = member;
    await s.ask("Heartbeat", { groupId: s.name, memberId, generationId: generation });
    s.see("commit", await client.commit(s.name, s.name, 1, { memberId, generation }));
  },

  heartbeat: (s) => s.ask("Heartbeat", sender(s)),

  sync: (s) => s.ask("SyncGroup", { ...sender(s), ...PROTOCOL }),

  async leave(s) {
    const { groupId, ...member } = sender(s);
    const response = await s.ask("LeaveGroup", { groupId, ...member, members: [member] });
    if (!response.errorCode && !response.members[0]?.errorCode) s.members.shift();
  },

  async commit(s) {
    const { generationId, ...member } = sender(s);
    const partitionIndex = s.random.below(PARTITIONS);
    const usual = { name: s.name, partitionIndex, committedOffset: s.random.below(9) };
    const { name, retentionTimeMs, ...partition } = s.vary({
      ...usual,
      retentionTimeMs: -1,
      committedLeaderEpoch: -1,
      committedMetadata: "" as string | null,
    }, {
      "null text": { committedMetadata: null },
      "text": { committedMetadata: "é" },
      // Without a member, Kafka creates a group for this that only some later requests see.
      ...s.members.length > 0 && { "long text": { committedMetadata: "x".repeat(5000) } },
      "leader epoch 0": { committedLeaderEpoch: 0 },
      "negative offset": { committedOffset: -1 },
      "retention time": { retentionTimeMs: 86_400_000 },
      "unknown topic": { name: "unknown" },
      "unknown partition": { partitionIndex: PARTITIONS },
    });
    const topics = [{ name, partitions: [partition] }];
    const body = { ...member, generationIdOrMemberEpoch: generationId, retentionTimeMs, topics };
    await s.ask("OffsetCommit", body);
  },

  async committed(s) {
    const version = s.version("OffsetFetch");
    const topics = [{ name: s.name, partitionIndexes: [0, 1] }];
    const body = s.vary<PartialRequest<"OffsetFetch">>({ groupId: s.name, topics }, {
      "unknown group": { groupId: "unknown" },
      "unknown topic": { topics: [{ name: "unknown", partitionIndexes: [0] }] },
      "unknown partition": { topics: [{ name: s.name, partitionIndexes: [PARTITIONS] }] },
      "no topics": { topics: [] },
      "stable": { requireStable: true },
      ...version > 1 && { "all topics": { topics: null } },
    });
    await s.ask("OffsetFetch", { ...body, groups: [body] }, version);
  },

  async deleteOffset(s) {
    const usual = { groupId: s.name, name: s.name, partitionIndex: s.random.below(PARTITIONS) };
    const { groupId, name, partitionIndex } = s.vary(usual, {
      "unknown group": { groupId: "unknown" },
      "empty group name": { groupId: "" },
      "unknown topic": { name: "unknown" },
      "unknown partition": { partitionIndex: PARTITIONS },
    });
    s.choices.push((await described(s))[0]);
    const subscriber = subscribers.get(s);
    if (subscriber && !s.members.includes(subscriber)) s.choices.push("subscriber left");
    await s.ask("OffsetDelete", { groupId, topics: [{ name, partitions: [{ partitionIndex }] }] });
    s.see("left", await (await s.client()).committed(s.name, s.name, usual.partitionIndex));
  },

  async describeGroup(s) {
    const body = s.vary<PartialRequest<"DescribeGroups">>({ groups: [s.name] }, {
      "unknown group": { groups: ["unknown"] },
      "empty group name": { groups: [""] },
      "authorized operations": { includeAuthorizedOperations: true },
    });
    const { groups } = await s.send("DescribeGroups", body);
    const { members, ...group } = groups[0]!;
    s.choices.push(group.groupState);
    const unordered = members.map(({ groupInstanceId, clientId, clientHost, memberMetadata }) =>
      `${groupInstanceId} ${clientId} ${clientHost} ${memberMetadata.toHex()}`
    ).sort();
    const assignments = members.map(({ memberAssignment }) => memberAssignment.toHex()).sort();
    s.see("DescribeGroups", { ...group, members: unordered, assignments });
  },

  async listGroups(s) {
    const statesFilter = s.random.pick([[], ["Stable"], ["empty"], ["unknown"]]);
    const { errorCode, groups } = await s.send("ListGroups", { statesFilter });
    s.see("ListGroups", { errorCode, groups: groups.filter(({ groupId }) => groupId === s.name) });
  },

  async deleteGroup(s) {
    const { name } = s.vary({ name: s.name }, {
      "unknown group": { name: "unknown" },
      "empty group name": { name: "" },
    });
    await s.ask("DeleteGroups", { groupsNames: [name] });
  },

  async newProtocol(s) {
    const body = { groupId: `${s.name}-new`, memberId: "unknown", memberEpoch: 1 };
    const { errorCode } = await s.send("ConsumerGroupHeartbeat", body);
    s.see("ConsumerGroupHeartbeat", errorCode);
  },
};
