// Preloaded into the servers. On each SIGURG a broker prints how many promises it has created since
// the first one. Counting slows it down, so it begins only then.

const { core } = Deno[Deno.internal];
let count = null;

if (Deno.mainModule.endsWith("/broker/main.ts")) {
  Deno.addSignalListener("SIGURG", () => {
    if (count === null) core.setPromiseHooks(() => count++);
    count ??= 0;
    Deno.stdout.writeSync(new TextEncoder().encode(`promises so far: ${count}\n`));
  });
}
