// A stream to a broker that carries one backup or restore of a shard (spec/backup.md §3, §4).
// Rule: a broker that is silent for too long fails the transfer instead of hanging it.

import { decodeMessage, FLAG_LOG_BYTES, writeFrameHeader } from "@felix/wire";
import type { Message } from "@felix/wire";
import { ConnectionError, ProtocolError, UnsupportedError } from "@felix/client";
import { errorFromRefusal, monotonicMs, refusalOf } from "@felix/client/internal";
import type { Broker, Channel } from "@felix/client/internal";

const SILENCE_MS = 60_000;

/** One transfer stream. Once it has failed, every method throws the error that ended it. */
export class TransferStream implements Disposable {
  readonly #channel: Channel;
  readonly #context: { readonly operation: string; readonly broker: string };
  readonly #received: (Message | Uint8Array)[] = [];
  /** Buffers of backup pages that have been consumed; reused for later pages. */
  readonly #spare: ArrayBufferLike[] = [];
  #lastPage: Uint8Array | null = null;
  #failure: Error | null = null;
  #wake = (): void => {};

  private constructor(channel: Channel) {
    this.#channel = channel;
    this.#context = { operation: "backup", broker: channel.broker };
    channel.user = {
      onFrame: (flags, payload) => {
        this.#received.push(flags === FLAG_LOG_BYTES ? this.#copy(payload) : this.#decode(payload));
        this.#wake();
      },
      onEnd: (cause) => {
        const message = `${channel.broker} ended the transfer`;
        this.#failure ??= new ConnectionError("request", { message, ...this.#context, cause });
        this.#wake();
      },
    };
  }

  static async open(broker: Broker): Promise<TransferStream> {
    return new TransferStream(await (await broker.anyLink()).openChannel());
  }

  /** The address of the broker at the other end. */
  get broker(): string {
    return this.#channel.broker;
  }

  /** Sends a request, without waiting for its response. */
  send(request: Message): void {
    this.#channel.append(request, this.#context);
    this.#channel.flushSoon();
  }

  /** Sends records once the previous ones have been flushed. `bytes` may be reused afterwards. */
  async sendRecords(bytes: Uint8Array): Promise<void> {
    await this.#unlessSilent(this.#channel.drained());
    // A broker that rejects the transfer stops reading first, so wait for its error to arrive.
    if (!this.#channel.writable) await this.#unlessSilent(this.#channel.whenEnded);
    if (this.#failure !== null) throw this.#failure;
    writeFrameHeader(this.#channel.out, FLAG_LOG_BYTES, bytes.length);
    this.#channel.out.bytes(bytes);
    this.#channel.flushSoon();
  }

  /** The next response, which has to be of one of these types. */
  async message<Type extends Message["type"]>(
    ...types: readonly Type[]
  ): Promise<Extract<Message, { type: Type }>> {
    const next = await this.#next();
    if (next instanceof Uint8Array || !types.includes(next.type as Type)) throw this.#unexpected();
    return next as Extract<Message, { type: Type }>;
  }

  /** The next response, which has to be a page. Its records are valid until the next call. */
  async page(): Promise<{ records: Uint8Array; next: number }> {
    if (this.#lastPage !== null) this.#spare.push(this.#lastPage.buffer);
    this.#lastPage = null;
    const bytes = await this.#next();
    if (!(bytes instanceof Uint8Array) || bytes.length <= 12) throw this.#unexpected();
    this.#lastPage = bytes;
    const view = new DataView(bytes.buffer);
    const next = Number(view.getBigUint64(0));
    return { records: bytes.subarray(12), next };
  }

  [Symbol.dispose](): void {
    this.#channel.abandon(null);
  }

  async #next(): Promise<Message | Uint8Array> {
    if (this.#received.length === 0 && this.#failure === null) {
      await this.#unlessSilent(new Promise((resolve) => this.#wake = resolve));
    }
    const next = this.#received.shift();
    if (next === undefined || (!(next instanceof Uint8Array) && isRefusal(next))) {
      throw this.#failure;
    }
    return next;
  }

  #copy(payload: Uint8Array): Uint8Array {
    let memory = this.#spare.pop();
    if (memory === undefined || memory.byteLength < payload.length) {
      memory = new ArrayBuffer(payload.length + (payload.length >> 3));
    }
    const page = new Uint8Array(memory, 0, payload.length);
    page.set(payload);
    return page;
  }

  #decode(payload: Uint8Array): Message {
    const message = decodeMessage(payload);
    if (message.type === "error") {
      this.#failure ??= errorFromRefusal(refusalOf(message), this.#context);
    } else if (message.type === "unsupported") {
      const text = `${this.#channel.broker} runs a release without backups: upgrade it first`;
      this.#failure ??= new UnsupportedError({
        message: text,
        ...this.#context,
        feature: "backup",
      });
    }
    return message;
  }

  async #unlessSilent(waiting: Promise<void>): Promise<void> {
    const check = (): void => {
      const leftMs = this.#channel.progressMs + SILENCE_MS - monotonicMs();
      if (leftMs > 0) {
        timer = setTimeout(check, Math.ceil(leftMs));
        return;
      }
      this.#channel.distrust();
      this.#channel.abandon(new Error("it did not respond"));
    };
    let timer = setTimeout(check, SILENCE_MS);
    await waiting.finally(() => clearTimeout(timer));
  }

  #unexpected(): ProtocolError {
    return new ProtocolError({ message: "an unexpected response", ...this.#context });
  }
}

function isRefusal({ type }: Message): boolean {
  return type === "error" || type === "unsupported";
}
