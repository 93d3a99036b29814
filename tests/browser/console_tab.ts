// Drives the console in a real Chromium tab. Every wait has a deadline of 60 s.

import { assertEquals } from "@std/assert";
import axe from "axe-core";
import {
  type Browser,
  type BrowserContext,
  chromium,
  type Locator,
  type Page,
} from "playwright-core";
import { locate } from "../deploy/program.ts";
import { poll } from "../support/poll.ts";

const DEADLINE_MS = 60_000;

/** Text that would run a script, and show no brackets, if it were parsed as markup. */
export const MARKUP = `<img src=x onerror="document.title='ran'"><b>bold</b>`;

/** Matches a healthy broker's overview page, even if the test machine's disk is nearly full. */
export const HEALTHY = /All clear|Disk nearly full/;

export function launchChromium(): Promise<Browser> {
  return chromium.launch({ executablePath: locate("chromium")!, args: ["--disable-gpu"] });
}

/** Waits until `output` contains one-time sign-in link number `index` (from 0), and returns it. */
export function printedLink(output: () => string, index = 0): Promise<string> {
  const links = () => output().match(/http:\S+#code=\w+(?=[\n"])/g);
  return eventually(() => links()?.[index], "a one-time link");
}

/** Polls with the deadline of these tests. */
export function eventually<T>(
  ask: () => T | Promise<T>,
  what: string,
): Promise<Exclude<T, undefined | null | false>> {
  return poll(ask, { deadlineMs: DEADLINE_MS, what });
}

/** A browser tab with its own storage. */
export class ConsoleTab implements AsyncDisposable {
  /** Uncaught errors, and violations of the content security policy. */
  readonly faults: string[] = [];

  private constructor(readonly page: Page) {
    page.setDefaultTimeout(DEADLINE_MS);
    page.on("pageerror", ({ stack }) => this.faults.push(`${stack}`));
    page.on("console", (message) => {
      if (/Content Security Policy|Trusted/.test(message.text())) this.faults.push(message.text());
    });
  }

  static async open(browser: Browser, url: string): Promise<ConsoleTab> {
    const tab = new ConsoleTab(await browser.newPage({ ignoreHTTPSErrors: true }));
    await tab.page.goto(url);
    return tab;
  }

  /** Opens a tab that shares its storage with the other tabs of `context`. */
  static async openIn(context: BrowserContext, url: string): Promise<ConsoleTab> {
    const tab = new ConsoleTab(await context.newPage());
    await tab.page.goto(url);
    return tab;
  }

  /** Signs in with pasted text. */
  async signIn(text: string): Promise<void> {
    await this.page.getByLabel("Credentials file or tokens").fill(text);
    await this.click("Sign in");
  }

  /** Goes to a view of the namespace `default`. */
  async go(path: string): Promise<void> {
    await this.page.evaluate(`location.hash = ${JSON.stringify(`#/default/${path}`)}`);
  }

  /** Waits until `text` is visible. */
  async sees(text: string | RegExp, within: Page | Locator = this.page): Promise<void> {
    try {
      await within.getByText(text).filter({ visible: true }).first().waitFor();
    } catch (cause) {
      const shown = await this.page.innerText("body");
      throw new Error(`no "${text}" in:\n${shown}\n${this.faults.join("\n")}`, { cause });
    }
  }

  /** The rows of a table that have `text`. */
  row(text: string): Locator {
    return this.page.locator("tbody tr").filter({ hasText: text });
  }

  table(name: string): Locator {
    return this.page.getByRole("table", { name, exact: true });
  }

  /** Waits until the table's first column equals `expected`. */
  async lists(expected: readonly string[], within: Page | Locator = this.page): Promise<void> {
    const cells = within.locator("tbody td:first-child");
    await eventually(
      async () => assertEquals(await cells.allTextContents(), expected) ?? true,
      "the rows",
    );
  }

  async click(name: string, within: Page | Locator = this.page): Promise<void> {
    await within.getByRole("button", { name, exact: true }).click();
  }

  /** Types into a field and presses Enter. */
  async enter(label: string, text: string): Promise<void> {
    const field = this.page.getByLabel(label, { exact: true });
    await field.fill(text);
    await field.press("Enter");
  }

  /** Opens an action's dialog, fills it in, checks that it shows `command`, and confirms. */
  async attempt(
    name: string,
    command: string,
    { fields = {}, within = this.page }: {
      readonly fields?: Readonly<Record<string, string>>;
      readonly within?: Page | Locator;
    } = {},
  ): Promise<Locator> {
    await this.click(name, within);
    const dialog = this.page.getByRole("dialog");
    for (const [label, text] of Object.entries(fields)) {
      await dialog.getByLabel(label, { exact: true }).fill(text);
    }
    await this.sees(command, dialog);
    await this.click(name, dialog);
    return dialog;
  }

  /** Runs an action like `attempt`, and asserts that it succeeds. */
  async act(...args: Parameters<ConsoleTab["attempt"]>): Promise<void> {
    const dialog = await this.attempt(...args);
    const refusal = dialog.getByRole("alert");
    await eventually(async () => await dialog.count() === 0 || await refusal.count() > 0, args[0]);
    assertEquals(await refusal.allTextContents(), []);
  }

  /** Fails if axe finds a violation in what is shown, or if a payload became an element. */
  async audit(): Promise<void> {
    if (await this.page.evaluate(`typeof axe === "undefined"`)) {
      await this.page.evaluate(axe.source);
    }
    const violations = await this.page.evaluate(
      `axe.run({ preload: false, resultTypes: ["violations"] }).then(({ violations }) =>
        violations.map(({ id, nodes }) => id + ": " + nodes[0].html))`,
    );
    assertEquals(violations, []);
    assertEquals(await this.page.locator("main b, main img[src=x]").count(), 0);
  }

  /** Closes the tab; fails if it had an uncaught error or a content security policy violation. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.page.close();
    assertEquals(this.faults, []);
  }
}
