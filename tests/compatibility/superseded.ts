// Declarations that a later release has already changed incompatibly, and on whose new form the
// programs of that release rely. They are checked from that release on. Unreleased changes never
// belong here.

const SUPERSEDED: Readonly<Record<string, RegExp>> = {
  // 0.1.0 and 0.2.0 gave a claim required members; `ackAll` still takes a claim without them.
  "a769997/client.ts": /^AcceptsClaim$/,
  "55b7a79/client.ts": /^AcceptsClaim$/,
  // 0.2.0 replaced `ShardReplica` and the driver's setup, as its changelog says.
  "55b7a79/broker_replication.ts": /./,
  // 0.4.0 added `send`; `children` still takes a queue whose jobs lack it.
  "8a08cea/client.ts": /^AcceptsAddedJob$/,
};

/** Whether the record `file` leaves out the declaration `name`. */
export function isSuperseded(file: string, name: string): boolean {
  return SUPERSEDED[file]?.test(name) ?? false;
}
