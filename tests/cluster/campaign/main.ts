// `deno task test history --nemesis NAME --seconds N --seed S` runs a campaign. Without `--seconds`
// each fault happens once. Exit code 1: a guarantee was violated, the cluster did not recover, or
// too few calls succeeded. The history is then saved to `history-NAME-SEED.jsonl`, for
// `tests/history/check.ts`.

import process from "node:process";
import { parseArgs } from "node:util";
import { print } from "../../support/print.ts";
import { type CampaignOptions, runCampaign } from "./campaign.ts";
import { NEMESES, type NemesisName } from "./nemesis.ts";
import { describeCampaign, describeStrike, isGood } from "./report.ts";
import { saveHistory } from "./saved.ts";

/** Parses the arguments, with defaults from the environment; `null` if they are invalid. */
function readOptions(): CampaignOptions | null {
  const variable = (name: string) => Deno.env.get(`FELIX_HISTORY_${name}`);
  const { values } = parseArgs({
    options: {
      nemesis: { type: "string", default: variable("NEMESIS") ?? "process" },
      seconds: { type: "string", default: variable("DURATION_SECS") ?? "" },
      seed: { type: "string", default: variable("SEED") ?? "random" },
      transport: { type: "string", default: "tcp" },
    },
  });
  const { nemesis, transport } = values;
  if (transport !== "tcp" && transport !== "quic") return null;
  const seconds = values.seconds === "" ? null : Number(values.seconds);
  const seed = values.seed === "random" ? Date.now() % 1_000_000 : Number(values.seed);
  const isKnown = Object.hasOwn(NEMESES, nemesis) && Number.isInteger(seed);
  if (!isKnown || seconds !== null && !(seconds > 0)) return null;
  return {
    nemesis: nemesis as NemesisName,
    seconds,
    seed,
    transport,
    onStrike: (strike) => print(describeStrike(strike)),
  };
}

if (import.meta.main) {
  const options = readOptions();
  if (options === null) {
    print(
      `Usage: deno task test history [--nemesis ${Object.keys(NEMESES).join("|")}] [--seconds N] ` +
        "[--seed N|random] [--transport tcp|quic]",
    );
    process.exitCode = 2;
  } else {
    print(`${options.nemesis}, seed ${options.seed}`);
    const campaign = await runCampaign(options);
    print(describeCampaign(campaign));
    if (!isGood(campaign)) {
      print(`the history is in ${await saveHistory(campaign)}`);
      process.exitCode = 1;
    }
  }
}
