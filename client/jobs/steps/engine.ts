// What `testJob` needs to run a handler on a store in memory. The npm build keeps this file as an
// entry point that its manifest does not list.

export { describeError } from "../../groups/worker/describe_error.ts";
export { WorkerJob } from "../../groups/worker/worker_job.ts";
export { checkedCodec, encode } from "../../values/codec.ts";
export { backoffDelay, DEFAULT_BACKOFF, resultOf } from "../job_outcomes.ts";
export { finalHandler, finalOptions, JobRunner } from "../job_worker.ts";
export { concatenated, FrameReader } from "../output/output_format.ts";
export type { SentOutput } from "../output/output_sink.ts";
export { RunningJob } from "../running_job.ts";
export { decodeSteps, encodeStep } from "../step_format.ts";
export type { HandlerRun } from "./handler_run.ts";
export { encodeSent } from "./sent_value.ts";
export { SharedTurns } from "./shared_turns.ts";
export { StoredErrors } from "./stored_value.ts";
export { nextTurn } from "../../runtime/runtime.ts";
