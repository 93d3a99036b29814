// All guarantees hold while brokers fail: the campaign of spec/cluster-tests.md §4.9 that runs on
// every change, with a fixed seed.

import { print } from "../../support/print.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { runCampaign } from "./campaign.ts";
import { describeCampaign, isGood } from "./report.ts";
import { saveHistory } from "./saved.ts";

const SEED = 1;

Deno.test("guarantees hold under process, network and disk faults", async () => {
  const campaign = await runCampaign({ nemesis: "all", seconds: null, seed: SEED });
  const report = describeCampaign(campaign);
  if (isGood(campaign)) print(report);
  else throw new ServerFailed(`${report}\nthe history is in ${await saveHistory(campaign)}`);
});
