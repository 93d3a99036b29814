// Loaded ahead of a server whose clocks a test sets (spec/cluster-tests.md §2.2), by the lines of
// the file FELIX_CLOCK_FAULT_FILE: `offset_ms` steps the wall clock, `rate` is the pace of the
// monotonic one, which never goes back. Timers keep their pace.

const path = Deno.env.get("FELIX_CLOCK_FAULT_FILE")!;
const [wallMs, monotonicMs] = [Date.now, performance.now.bind(performance)];
let clock = { text: "", offsetMs: 0, rate: 1, sinceMs: 0, shownMs: 0 };

Date.now = () => wallMs() + clock.offsetMs;
performance.now = () => clock.shownMs + (monotonicMs() - clock.sinceMs) * clock.rate;

/** Goes by the file, and says so. */
async function look(): Promise<void> {
  const text = await Deno.readTextFile(path).catch(() => "");
  if (text === clock.text) return;
  const { offset_ms = 0, rate = 1 } = Object.fromEntries(text.split("\n").map((l) => l.split("=")));
  const [sinceMs, shownMs] = [monotonicMs(), performance.now()];
  clock = { text, offsetMs: Number(offset_ms), rate: Number(rate), sinceMs, shownMs };
  await Deno.writeTextFile(`${path}.taken`, text);
}

Deno.unrefTimer(setInterval(look, 100));
