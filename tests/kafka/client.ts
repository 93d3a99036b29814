// A raw Kafka connection for tests: it sends requests as they are given, and never retries.

import { API_VERSIONS, decodeFetched, decodeResponse, encodeBatch } from "@felix/kafka";
import { encodeRequest, Frames } from "@felix/kafka";
import type { ApiName, BatchContent, DecodedResponse, PartialRequest } from "@felix/kafka";

export interface Pipe {
  read(into: Uint8Array<ArrayBuffer>): Promise<Uint8Array | null>;
  write(bytes: Uint8Array): Promise<void>;
  close(): void;
}

/** The connection ended before the response arrived. */
export class KafkaClosed extends Error {
  override readonly name = "KafkaClosed";
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const bytes = (text: string): Uint8Array => encoder.encode(text);
export const text = (value: Uint8Array | null): string | null => value && decoder.decode(value);

/** Encodes a batch of records with these values, and no keys or headers. */
export function batchOf(values: readonly string[], more: Partial<BatchContent> = {}): Uint8Array {
  const records = values.map((each) => ({
    timestampMs: 1,
    key: null,
    value: bytes(each),
    headers: [],
  }));
  return encodeBatch({ records, ...more });
}

/** A batch of one record with a key, as a compact topic needs. */
export function keyedBatchOf(value: string, timestampMs = 1): Uint8Array {
  return encodeBatch({
    records: [{ timestampMs, key: bytes("k"), value: bytes(value), headers: [] }],
  });
}

export class KafkaClient implements AsyncDisposable {
  readonly closed: Promise<void>;
  isClosed = false;
  readonly #pipe: Pipe;
  readonly #waiting: PromiseWithResolvers<Uint8Array>[] = [];
  #written: Promise<void> = Promise.resolve();
  #correlationId = 0;

  /** Connects to `host:port`; with TLS if there is a `ca`. */
  static async connect(address: string, ca?: string): Promise<KafkaClient> {
    const [hostname, port] = address.split(":") as [string, string];
    const tcp = await Deno.connect({ hostname, port: Number(port) });
    tcp.setNoDelay(true);
    const socket = ca === undefined ? tcp : await Deno.startTls(tcp, { hostname, caCerts: [ca] });
    return new KafkaClient({
      read: (into) => socket.read(into).then((length) => length ? into.subarray(0, length) : null),
      async write(all): Promise<void> {
        for (let at = 0; at < all.length;) at += await socket.write(all.subarray(at));
      },
      close: () => socket.close(),
    });
  }

  constructor(pipe: Pipe) {
    this.#pipe = pipe;
    this.closed = this.#read();
  }

  /** Sends a request, by default in its newest version. Requests may overlap. */
  async ask<Api extends ApiName>(
    api: Api,
    body: PartialRequest<Api>,
    version: number = API_VERSIONS.find(({ name }) => name === api)!.maxVersion,
  ): Promise<DecodedResponse<Api>> {
    const frame = await this.exchange(
      encodeRequest(api, version, ++this.#correlationId, "test", body),
    );
    return decodeResponse(api, version, frame).body;
  }

  /** Sends bytes, and resolves to the next response. @throws {KafkaClosed} */
  exchange(request: Uint8Array): Promise<Uint8Array> {
    if (this.isClosed) return Promise.reject(new KafkaClosed("the connection is closed"));
    const response = Promise.withResolvers<Uint8Array>();
    this.#waiting.push(response);
    void this.send(request);
    return response.promise;
  }

  /** Sends a SASL message with only its length, as after version 0 of the handshake. */
  exchangeUnframed(message: Uint8Array): Promise<Uint8Array> {
    const frame = new Uint8Array(4 + message.length);
    new DataView(frame.buffer).setInt32(0, message.length);
    frame.set(message, 4);
    return this.exchange(frame);
  }

  /** Sends bytes that have no response; resolves when they are written. */
  send(request: Uint8Array): Promise<void> {
    const write = () => this.#pipe.write(request);
    return this.#written = this.#written.then(write).catch(() => this.close());
  }

  /** Authenticates with SASL PLAIN. */
  async login(user: string, password: string): Promise<DecodedResponse<"SaslAuthenticate">> {
    await this.ask("SaslHandshake", { mechanism: "PLAIN" });
    return await this.ask("SaslAuthenticate", { authBytes: bytes(`\0${user}\0${password}`) });
  }

  /** Produces one batch with `acks=all`, and resolves to the partition's response. */
  async produce(name: string, records: Uint8Array, index = 0, timeoutMs = 30_000) {
    const topicData = [{ name, partitionData: [{ index, records }] }];
    const { responses } = await this.ask("Produce", { acks: -1, timeoutMs, topicData });
    return responses[0]!.partitionResponses[0]!;
  }

  /** Fetches from one partition, and resolves to its response with the records decoded. */
  async fetch(
    topic: string,
    fetchOffset: number,
    { partition = 0, maxWaitMs = 0, maxBytes = 1 << 20 } = {},
  ) {
    const topics = [{
      topic,
      partitions: [{ partition, fetchOffset, partitionMaxBytes: maxBytes }],
    }];
    const { responses } = await this.ask("Fetch", { maxWaitMs, minBytes: 1, topics }, 12);
    const response = responses[0]!.partitions[0]!;
    const records = decodeFetched(response.records!);
    return { ...response, records, values: records.map(({ value }) => text(value)) };
  }

  /** ListOffsets for one partition; by default its end. */
  async offsetAt(name: string, timestamp = -1, partitionIndex = 0) {
    const topics = [{ name, partitions: [{ partitionIndex, timestamp }] }];
    return (await this.ask("ListOffsets", { topics })).topics[0]!.partitions[0]!;
  }

  /** Commits one offset, by default without joining the group, and resolves to the error code. */
  async commit(
    groupId: string,
    name: string,
    committedOffset: number,
    { partitionIndex = 0, generation = -1, memberId = "", metadata = "" } = {},
  ): Promise<number> {
    const partitions = [{ partitionIndex, committedOffset, committedMetadata: metadata }];
    const member = { generationIdOrMemberEpoch: generation, memberId };
    const { topics } = await this.ask("OffsetCommit", {
      groupId,
      ...member,
      topics: [{ name, partitions }],
    });
    return topics[0]!.partitions[0]!.errorCode;
  }

  /** A group's committed offset in one partition. */
  async committed(groupId: string, name: string, partitionIndex = 0) {
    const groups = [{ groupId, topics: [{ name, partitionIndexes: [partitionIndex] }] }];
    const { errorCode, topics } = (await this.ask("OffsetFetch", { groups })).groups[0]!;
    const found = topics[0]?.partitions[0];
    return {
      errorCode: errorCode || found!.errorCode,
      offset: found?.committedOffset,
      metadata: found?.metadata,
    };
  }

  /** Closes the connection and rejects pending requests. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#pipe.close();
    for (const { reject } of this.#waiting.splice(0)) {
      reject(new KafkaClosed("the connection ended"));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
    await Promise.all([this.closed, this.#written]);
  }

  async #read(): Promise<void> {
    let frames = new Frames();
    const buffer = new Uint8Array(65_536);
    for (let chunk; (chunk = await this.#pipe.read(buffer).catch(() => null));) {
      // An unframed SASL message is answered with an empty frame, which `Frames` stops at.
      if (frames.push(chunk.slice(), Infinity) === 0) {
        frames = new Frames();
        this.#waiting.shift()?.resolve(new Uint8Array(0));
      }
      for (let frame; (frame = frames.shift());) this.#waiting.shift()?.resolve(frame);
    }
    this.close();
  }
}
