// Moves committed jobs from the table `outbox` to a queue. A row is deleted only after its job was
// added, and the job's id makes a second add do nothing. So the relay may die at any point.

import { connect } from "@felix/client";
import { setTimeout } from "node:timers/promises";
import pg from "pg";

const DAY = 86_400_000;

const client = await connect();
const receipts = client.queue("receipts", { create: { retentionMs: 7 * DAY } });
const database = new pg.Client();
await database.connect();

// An error ends the process, which rolls back. Have your supervisor start it again.
while (true) {
  await database.query("BEGIN");
  // With SKIP LOCKED, several relays share the rows.
  const { rows } = await database.query(
    "SELECT * FROM outbox ORDER BY position LIMIT 500 FOR UPDATE SKIP LOCKED",
  );
  if (rows.length > 0) {
    // `dedupeMs` must outlast the longest time for which no relay runs.
    await receipts.addMany(rows.map(({ job_id, data }) => ({ id: job_id, data, dedupeMs: DAY })));
    const positions = rows.map(({ position }) => position);
    await database.query("DELETE FROM outbox WHERE position = ANY($1)", [positions]);
  }
  await database.query("COMMIT");
  if (rows.length === 0) await setTimeout(200);
}
