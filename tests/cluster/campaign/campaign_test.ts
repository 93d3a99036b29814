// Every promise is kept while brokers fail: the campaign of spec/cluster-tests.md §4.9 that runs
// with every change, with a seed that is always the same.

import { print } from "../../support/print.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { runCampaign } from "./campaign.ts";
import { describeCampaign, isGood } from "./report.ts";
import { saveHistory } from "./saved.ts";

const SEED = 1;

Deno.test("promises are kept in every fault of a process, its links and its disk", async () => {
  const campaign = await runCampaign({ nemesis: "all", seconds: null, seed: SEED });
  const report = describeCampaign(campaign);
  if (isGood(campaign)) print(report);
  else throw new ServerFailed(`${report}\nthe history is in ${await saveHistory(campaign)}`);
});
