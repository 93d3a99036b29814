// Entry point of `felix raft`, used by the `felix` CLI.

export { runRaft } from "./main.ts";
