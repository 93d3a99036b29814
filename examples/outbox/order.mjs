// `node order.mjs CUSTOMER TOTAL` stores an order and the job for its receipt: both or neither.
// It needs no connection to Felix.

import process from "node:process";
import pg from "pg";

const [customer, total] = process.argv.slice(2);
const database = new pg.Client();
await database.connect();
try {
  await database.query("BEGIN");
  await database.query("INSERT INTO outbox (data) VALUES ($1)", [{ customer, total }]);
  await database.query("INSERT INTO orders (customer, total) VALUES ($1, $2)", [customer, total]);
  await database.query("COMMIT");
} finally {
  await database.end(); // Rolls back unless committed.
}
