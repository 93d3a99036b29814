// Lets a process finish its work when it is asked to end.

/** Resolves at the first SIGTERM or Ctrl-C. */
export function shutdownRequested(): Promise<void> {
  return new Promise((resolve) => {
    Deno.addSignalListener("SIGINT", resolve);
    if (Deno.build.os !== "windows") Deno.addSignalListener("SIGTERM", resolve);
  });
}
