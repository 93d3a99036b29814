// The recipes of the guides of 0.10.0 that earlier guides did not have. Only their comments, types,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import { Buffer } from "node:buffer";
import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from "node:crypto";
import type { Given } from "./given.ts";

type Sealed = Record<"customer" | "keyId" | "iv" | "tag" | "data", string>;

/** docs/removing-data.md */
export async function deletedKey({ client, print }: Given) {
  const keys = client.cache("customer-keys", { create: true });
  const events = client.stream("customer-events", { create: true });

  const text = (bytes: Buffer) => bytes.toString("base64");
  const bytes = (text: string) => Buffer.from(text, "base64");
  const keyOf = async (customer: string) => JSON.parse((await keys.getText(customer))!);

  async function seal(customer: string, value: unknown) {
    let key;
    while ((key = await keyOf(customer)) === null) {
      const created = { id: randomUUID(), secret: text(randomBytes(32)) };
      await keys.putIf(customer, JSON.stringify(created), "absent");
    }
    const iv = randomBytes(12);
    const cipher = createCipheriv("aes-256-gcm", bytes(key.secret), iv);
    const data = text(Buffer.concat([cipher.update(JSON.stringify(value)), cipher.final()]));
    const tag = text(cipher.getAuthTag());
    return JSON.stringify({ customer, keyId: key.id, iv: text(iv), tag, data });
  }

  async function open({ customer, keyId, iv, tag, data }: Sealed) {
    const key = await keyOf(customer);
    if (key?.id !== keyId) return null;
    const decipher = createDecipheriv("aes-256-gcm", bytes(key.secret), bytes(iv));
    decipher.setAuthTag(bytes(tag));
    return JSON.parse(`${Buffer.concat([decipher.update(bytes(data)), decipher.final()])}`);
  }

  await events.publish(await seal("7", { email: "ada@example.com" }));
  const [record] = (await events.read()).records;
  print((await open(record!.json<Sealed>())).email);

  await keys.delete("7");
  print(await open(record!.json<Sealed>()));
}
