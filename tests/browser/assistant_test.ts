// The assistant example in Chromium, against a development broker.

import { assert, assertEquals } from "@std/assert";
import type { Page } from "playwright-core";
import { generate } from "../../examples/assistant/model.ts";
import { testWith } from "../deploy/program.ts";
import { connectTo } from "../support/dev_client.ts";
import { freePorts } from "../support/free_ports.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { ConsoleTab, eventually, launchChromium } from "./console_tab.ts";

async function wordsOn(page: Page): Promise<string[]> {
  return (await page.textContent("#answer"))!.match(/\S+ /g) ?? [];
}

/** Asks a question, waits for the first five words, and returns the job's id. */
async function ask(tab: ConsoleTab, question: string): Promise<string> {
  await tab.page.getByLabel("Question").fill(question);
  await tab.click("Ask");
  await tab.sees(/^answering$/);
  await eventually(async () => (await wordsOn(tab.page)).length >= 5, "five words");
  return new URL(tab.page.url()).hash.slice(1);
}

testWith("chromium", "the assistant streams, stops, waits for approval and bills", async (test) => {
  const expected = Array.fromAsync(generate("any question"));
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using client = await connectTo(broker);
  await using folder = await temporaryFolder();
  await Deno.mkdir(`${folder.path}/.felix`);
  await Deno.copyFile(`${broker.state}/dev.json`, `${folder.path}/.felix/dev.json`);
  const origin = `http://localhost:${(await freePorts(1))[0]}`;
  await using _backend = new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "-A", `${REPOSITORY_ROOT}/examples/assistant/backend.ts`],
    cwd: folder.path,
    env: { BROKER_URLS: `ws://${broker.broker}`, PORT: new URL(origin).port },
  }).spawn();
  await eventually(async () => await (await fetch(origin)).text(), "the backend");
  await using browser = await launchChromium();
  await using tab = await ConsoleTab.open(browser, `${origin}/?customer=ada`);
  const { page } = tab;
  const answer = await expected;
  const questions = client.queue("questions");
  const bills: { customer: string; job: string; state: string; words: number }[] = [];

  await test.step("a reload in the middle neither misses nor repeats a word", async () => {
    const job = await ask(tab, "When does my contract end?");
    await page.reload();
    await tab.sees(/^answering$/);
    assertEquals((await questions.job(job).info())?.state, "active");
    await tab.sees(/^completed$/);
    assertEquals(await wordsOn(page), answer);
    bills.push({ customer: "ada", job, state: "completed", words: answer.length });
  });

  await test.step("Stop ends the answer, and its words stay", async () => {
    const job = await ask(tab, "And the price?");
    await tab.click("Stop");
    await tab.sees(/^cancelled$/);
    const words = await wordsOn(page);
    assert(words.length >= 5 && words.length < answer.length, `${words.length} words`);
    assertEquals(words, answer.slice(0, words.length));
    await page.reload();
    await tab.sees(/^cancelled$/);
    assertEquals(await wordsOn(page), words);
    bills.push({ customer: "ada", job, state: "cancelled", words: words.length });
  });

  await test.step("a tool call waits for its approval, also after a reload", async () => {
    const job = await ask(tab, "Email me the terms");
    await eventually(async () => (await questions.job(job).info())?.state === "parked", "a wait");
    await page.reload();
    await tab.sees("Send this answer by email?");
    await tab.audit();
    await tab.click("Approve");
    await tab.sees(/^completed$/);
    assertEquals(await wordsOn(page), [...answer, "The ", "email ", "was ", "sent. "]);
    bills.push({ customer: "ada", job, state: "completed", words: answer.length + 4 });
  });

  await test.step("another customer can neither read nor stop a job", async () => {
    const job = await ask(tab, "Email me again");
    await using other = await ConsoleTab.open(browser, `${origin}/?customer=bob#${job}`);
    await other.sees(`job ${job} is unknown`);
    assertEquals(await wordsOn(other.page), []);
    const stop = await other.page.request.post(`${origin}/customers/bob/questions/${job}/stop`);
    assertEquals(stop.status(), 404);

    await tab.sees("waiting for your approval");
    await tab.click("Stop");
    await tab.sees(/^cancelled$/);
    bills.push({ customer: "ada", job, state: "cancelled", words: answer.length });
  });

  await test.step("each job is billed once, also a stopped one", async () => {
    const finalRuns = client.queue("questions", { group: "workers.end" });
    await eventually(async () => {
      return (await Array.fromAsync(finalRuns.jobs("completed"))).length === bills.length;
    }, "the final runs");
    const { records } = await client.stream("usage").read({ from: "earliest" });
    assertEquals(records.map((record) => JSON.parse(record.text())), bills);
  });
});
