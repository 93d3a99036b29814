// The name that brokers and control planes share for balancing (spec/controlplane.md §9.12).

/** The fleet feature with which replicas are balanced by size, and an operator can pin them. */
export const REPLICA_BALANCE_FEATURE = "deno_replica_balance";
