// What each permission allows. `permission_table_test.ts` holds the broker to this table for every
// message of the protocol, and the table "Actions" of docs/permissions.md is generated from it.

export interface PermissionRow {
  /** A caller needs all of these actions. */
  readonly needs: readonly string[];
  /** The request types, separated by spaces, under the guide's words for them. */
  readonly allows: Readonly<Record<string, string>>;
  readonly implies?: readonly string[];
}

/** What the control plane, or a sequence of other requests, provides. */
const NO_REQUEST = "";

export const PERMISSIONS: readonly PermissionRow[] = [
  {
    needs: ["stream.read"],
    allows: {
      "subscribe, replay, read state, and find the offset of a time":
        "subscribe stream_read offset_for_time state_get",
      "read the output of jobs": "deno.output_find deno.output_read",
    },
  },
  {
    needs: ["stream.append"],
    allows: {
      "publish": "publish publish_batch publish_idempotent publish_if deno.publish_checked",
    },
  },
  {
    needs: ["stream.publish"],
    allows: {
      "commit": "commit",
      "add jobs, replace any delayed job, await own requests and send values":
        "deno.job_add deno.job_add_strict deno.job_add_waiting deno.job_hold deno.job_send",
      "change the dependencies of a BullMQ parent": "deno.dependency_write",
      "set, run and delete schedules":
        `deno.schedule_put deno.schedule_set deno.schedule_set_strict deno.schedule_upsert
        deno.schedule_promote deno.schedule_delete`,
    },
    implies: ["stream.append"],
  },
  { needs: ["stream.subscribe"], allows: {}, implies: ["stream.read", "group.consume"] },
  { needs: ["stream.trim"], allows: { "trim a stream": "trim_before" } },
  { needs: ["stream.create"], allows: { "create streams and queues": NO_REQUEST } },
  {
    needs: ["stream.manage"],
    allows: { "update and delete streams": NO_REQUEST },
    implies: ["stream.create", "stream.trim", "group.manage"],
  },
  {
    needs: ["group.read"],
    allows: {
      "list and describe groups and queues":
        "group_describe deno.queue_describe deno.queue_list deno.kafka_ends",
      "read jobs, results, output, events, dead letters and schedules":
        `deno.job_get deno.job_list deno.job_finished deno.job_wait deno.queue_events
        group_dead_letters deno.schedule_list deno.dependency_read deno.dependency_scan
        deno.job_watch deno.output_find deno.output_read`,
    },
  },
  {
    needs: ["group.consume"],
    allows: {
      "poll, ack, nack, extend and dead-letter":
        "group_poll group_ack deno.job_ack group_nack group_extend group_dead_letter",
      "run steps and `onEnd`, and report progress and output":
        `deno.job_save deno.job_park deno.job_restart deno.job_time_out deno.job_wake
        deno.job_report deno.queue_on_end deno.output_write`,
      "throttle or hold a queue": "deno.queue_throttle deno.queue_hold",
      "make a new group ordered or filtered": "deno.group_join",
    },
    implies: ["group.read"],
  },
  {
    needs: ["group.consume", "stream.publish"],
    allows: {
      "cancel, promote and remove jobs":
        `deno.job_cancel deno.job_cancel_many deno.job_cancel_key deno.job_promote deno.job_prune
        deno.job_remove`,
    },
  },
  {
    needs: ["group.manage"],
    allows: {
      "seek, configure, pause, drain or delete a group or queue":
        `group_seek group_configure deno.group_update deno.queue_configure deno.queue_drain
        group_delete`,
      "redrive or discard a dead letter by its offset":
        "group_redrive group_discard deno.job_retry deno.job_rerun",
    },
  },
  {
    needs: ["group.manage", "group.read"],
    allows: { "retry or discard dead jobs, which the client and HTTP first look up": NO_REQUEST },
  },
  {
    needs: ["cache.read"],
    allows: {
      "get, watch and list keys": "cache_get cache_watch deno.cache_keys",
      "read counters and statistics": "counter_get deno.cache_stats",
    },
  },
  {
    needs: ["cache.write"],
    allows: {
      "put, touch, delete and clear":
        "cache_put cache_put_if deno.cache_touch cache_delete cache_delete_if deno.cache_clear",
      "add to and delete counters": "counter_add deno.counter_add_expiring deno.counter_delete",
    },
  },
  { needs: ["cache.create"], allows: { "create caches": NO_REQUEST } },
  {
    needs: ["cache.manage"],
    allows: { "update and delete caches": NO_REQUEST },
    implies: ["cache.create"],
  },
  {
    needs: ["node.view"],
    allows: { "inspect the cluster": "deno.broker_stats shard_inspect subscriptions_list" },
  },
  { needs: ["node.manage"], allows: { "register and manage brokers": NO_REQUEST } },
  { needs: ["rbac.view"], allows: { "read policies": NO_REQUEST } },
  { needs: ["rbac.assignment.manage"], allows: { "assign roles": NO_REQUEST } },
  {
    needs: ["rbac.policy.manage"],
    allows: {
      "write policies and credentials": NO_REQUEST,
      "on `cluster:*`, back up and restore": "deno.backup_list deno.backup_open deno.restore_open",
    },
  },
];

/** The guide's table, without padding. */
export function actionsTable(): string {
  const listed = (actions: readonly string[]) => actions.map((each) => `\`${each}\``).join(" and ");
  const rows = PERMISSIONS.map(({ needs, allows, implies }) => {
    const parts = Object.keys(allows);
    if (implies !== undefined) parts.push(`implies ${listed(implies)}`);
    return `| ${listed(needs)} | ${parts.join("; ")} |`;
  });
  return ["| Action | Allows |", "| --- | --- |", ...rows].join("\n");
}
