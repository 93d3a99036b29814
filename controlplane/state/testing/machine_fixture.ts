// Test fixture: a metadata machine that takes command objects and returns values.

import type { NodeSpec, ShardKey, SigningKey, Stream } from "../../model/records.ts";
import type { Command } from "../command.ts";
import type { RefusalCode } from "../command_refused.ts";
import type { WriteOutcome } from "../commands/shard_commands.ts";
import type { Metadata } from "../metadata.ts";
import { decodeAnswer, encodeCommand, MetadataMachine } from "../metadata_machine.ts";

/** A metadata machine with a test-controlled clock. */
export class TestMachine {
  readonly machine = new MetadataMachine();
  nowMs = 1_000_000;
  /** The group's compatibility level. */
  level = 3;
  #index = 0;

  get state(): Metadata {
    return this.machine.state;
  }

  /** Applies a command; returns its result, or the refusal's code. */
  run(command: Command): unknown {
    const context = { index: ++this.#index, nowMs: this.nowMs, level: this.level };
    const answer = decodeAnswer(this.machine.apply(encodeCommand(command), context));
    return "ok" in answer ? answer.ok : answer.err.code satisfies RefusalCode;
  }

  text(): string {
    const decoder = new TextDecoder();
    return [...this.machine.save()].map((piece) => decoder.decode(piece)).join("");
  }

  /** Creates a machine with tenant `t1`, its namespace `ns` and live brokers `n1` to `n3`. */
  static withBasics(): TestMachine {
    const machine = new TestMachine();
    machine.run({
      op: "create_tenant",
      tenant: { tenant_id: "t1", display_name: "One" },
      signing_key: keyOf("k1"),
    });
    machine.run({
      op: "create_namespace",
      namespace: { tenant_id: "t1", namespace: "ns", display_name: "" },
    });
    for (const node_id of ["n1", "n2", "n3"]) machine.register(node_id);
    return machine;
  }

  register(node_id: string, features: readonly string[] = [], store_id?: string): unknown {
    return this.run({
      op: "register_node",
      node_id,
      features,
      ...(store_id === undefined ? {} : { store_id }),
      spec: specOf(`10.0.0.${node_id.slice(1)}:5001`),
    });
  }

  create(...streams: readonly Stream[]): unknown {
    return this.run({ op: "create_resources", streams, caches: [] });
  }

  /** Assigns a shard as placement would, with the newest fencing token. */
  assign(key: ShardKey, leader: string, replicas: readonly string[] = []): unknown {
    const held = [...this.state.assignments.values()].find((each) =>
      each.stream === key.stream && each.shard === key.shard && each.kind === key.kind
    );
    const outcome = this.run({
      op: "put_shard_assignments",
      writes: [{
        assignment: { ...key, leader, replicas, state: "assigning" },
        expected_generation: held?.generation ?? null,
      }],
      fence: this.state.placement.token,
    });
    const [first] = outcome as WriteOutcome[];
    return "code" in first! ? first.code : first;
  }
}

/** A placeholder key that cannot sign. */
export function keyOf(kid: string): SigningKey {
  return { kid, private_key: "private", public_key: "public" };
}

/** A broker in region `local`, by default with no labels and no shard limit. */
export function specOf(advertise_addr: string, more: Partial<NodeSpec> = {}): NodeSpec {
  const capacity = { max_shards: null, weight: 1 };
  return { advertise_addr, region: "local", labels: {}, capacity, ...more };
}

/** A stream of `t1/ns`; by default durable, with one shard and one replica. */
export function streamOf(stream: string, more: Partial<Stream> = {}): Stream {
  return {
    tenant_id: "t1",
    namespace: "ns",
    stream,
    kind: "Stream",
    shards: 1,
    replication_factor: 1,
    retention: { max_age_seconds: null, max_size_bytes: null },
    consistency: "Leader",
    delivery: "AtLeastOnce",
    durable: true,
    ...more,
  };
}

/** A shard of a stream of `t1/ns`. */
export function shardOf(stream: string, shard = 0): ShardKey {
  return { tenant_id: "t1", namespace: "ns", stream, shard, kind: "stream" };
}
