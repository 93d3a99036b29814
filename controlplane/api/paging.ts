// Pagination (spec/controlplane.md §5). A page starts after the key of the previous page's last
// entry. Entries hidden from the caller do not count toward the limit.

import { z } from "@hono/zod-openapi";
import { ApiError } from "./errors.ts";

const MAX_LIMIT = 10_000;
const DEFAULT_LIMIT = 1000;

/** `limit` and `cursor` of a listing. */
export const PageQuery = z.object({
  limit: z.string().regex(/^\d{1,5}$/).transform(Number)
    .pipe(z.number().min(1).max(MAX_LIMIT)).optional()
    .openapi({ type: "integer", example: DEFAULT_LIMIT }),
  cursor: z.string().max(4096).optional(),
});

export type PageRequest = z.infer<typeof PageQuery>;

/** A page; `next_cursor` is absent on the last. */
export interface Page<Item> {
  readonly items: Item[];
  readonly next_cursor?: string;
}

/** Schema of a page of `item`. */
export function pageOf<Item extends z.ZodType>(item: Item) {
  return z.object({ items: z.array(item), next_cursor: z.string().optional() });
}

/** Decodes the cursor to a key; `null` for the first page. @throws {ApiError} */
export function afterOf({ cursor }: PageRequest): string | null {
  if (cursor === undefined) return null;
  try {
    const bytes = Uint8Array.fromBase64(cursor, { alphabet: "base64url" });
    const key: unknown = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
    if (typeof key === "string") return key;
  } catch {
    // Not a valid cursor: fall through to the error below.
  }
  throw new ApiError(400, "validation_error", "the cursor was not issued by this API");
}

/** Takes up to `limit` rows; `keyOf` gives the key for the next page's cursor. */
export function pageFrom<Row>(
  rows: Iterable<Row>,
  { limit = DEFAULT_LIMIT }: PageRequest,
  keyOf: (row: Row) => string,
): Page<Row> {
  const items: Row[] = [];
  for (const row of rows) {
    if (items.length === limit) return { items, next_cursor: cursorOf(keyOf(items.at(-1)!)) };
    items.push(row);
  }
  return { items };
}

function cursorOf(key: string): string {
  const bytes = new TextEncoder().encode(JSON.stringify(key));
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}
