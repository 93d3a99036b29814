// Every promise is kept while brokers fail: the campaigns of spec/cluster-tests.md §4.9 that run
// with every change, with a seed that is always the same.

import { print } from "../../support/print.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { type CampaignOptions, runCampaign } from "./campaign.ts";
import { describeCampaign, isGood } from "./report.ts";
import { saveHistory } from "./saved.ts";

const SEED = 1;

async function hold(options: Omit<CampaignOptions, "seed">): Promise<void> {
  const campaign = await runCampaign({ ...options, seed: SEED });
  const report = describeCampaign(campaign);
  if (isGood(campaign)) print(report);
  else throw new ServerFailed(`${report}\nthe history is in ${await saveHistory(campaign)}`);
}

Deno.test("promises are kept while processes are killed, frozen and cut off", async () => {
  await hold({ nemesis: "process", seconds: 45 });
});

Deno.test("promises are kept in every fault of a process, its links and its disk", async () => {
  await hold({ nemesis: "all", seconds: null });
});
