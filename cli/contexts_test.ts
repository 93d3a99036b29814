// The contexts file round-trips, and invalid lines are never ignored.

import { assertEquals, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { chosenContext, contextsPath } from "./contexts.ts";
import { contextsText, readContexts } from "./contexts_file.ts";
import { FlagValues } from "./flags.ts";

const NOTHING = new FlagValues(new Map());

Deno.test("contexts survive a write and read round trip", () => {
  const shop = new Map([["brokers", "a:1,b:2"], ["token", 'a "b" \\ c'], ["alpn", ""]]);
  const contexts = { current: "shop", named: new Map([["shop", shop], ["empty", new Map()]]) };
  assertEquals(readContexts(contextsText(contexts)), contexts);
  assertEquals(readContexts("# nothing\n\n"), { current: null, named: new Map() });
  assertEquals(chosenContext(contexts, null).text("brokers"), "a:1,b:2");
  assertEquals(chosenContext(contexts, "empty").text("brokers"), undefined);
  assertThrows(() => chosenContext(contexts, "shp"), InvalidArgumentError, "did you mean shop?");
});

Deno.test("an error names the line or key of the contexts file, and quotes no value", () => {
  const wrong = {
    "brokers = 7": "contexts.a.brokers",
    "colour = 'secret'": "contexts.a.colour",
    "[other]": "key other",
    "[contexts]\nb = 'secret'": "contexts.b",
    "alpn": "line 2",
    "token = secret": "line 2",
    "token = 'secret'\ntoken = 'secret'": "line 3",
    "[contexts.a]": "line 2",
  };
  for (const [lines, place] of Object.entries(wrong)) {
    const read = () => readContexts(`[contexts.a]\n${lines}\n`);
    assertEquals(assertThrows(read, InvalidArgumentError, place).message.includes("secret"), false);
  }
});

Deno.test("a value of the contexts file may be in single quotes", () => {
  const { named } = readContexts("[contexts.a]\ntoken-file = 'C:\\Users\\token'");
  assertEquals(named.get("a")?.get("token-file"), "C:\\Users\\token");
});

Deno.test("the contexts file is located by flag, variable, XDG_CONFIG_HOME, then HOME", () => {
  const environment = { HOME: "/h", XDG_CONFIG_HOME: "/x", FELIX_CLI_CONFIG: "/f" };
  const flags = new FlagValues(new Map([["config", "/c"]]));
  assertEquals(contextsPath(flags, environment), "/c");
  assertEquals(contextsPath(NOTHING, environment), "/f");
  assertEquals(
    contextsPath(NOTHING, { HOME: "/h", XDG_CONFIG_HOME: "/x" }),
    "/x/felix/config.toml",
  );
  assertEquals(contextsPath(NOTHING, { HOME: "/h" }), "/h/.config/felix/config.toml");
  assertEquals(contextsPath(NOTHING, {}), null);
});

Deno.test("a line of the contexts file may end with a comment", () => {
  const { named } = readContexts('[contexts.a] # ours\r\ntoken = "x # y"  # "new"\r\n');
  assertEquals(named, new Map([["a", new Map([["token", "x # y"]])]]));
});

Deno.test("a current context that does not exist is reported", () => {
  const contexts = readContexts('current = "shpo"\n');
  assertThrows(() => chosenContext(contexts, null), InvalidArgumentError, "context shpo");
});

Deno.test("no error shows a token that was pasted in place of a key", () => {
  for (const text of ['"eyJh.SECRET" = 1', "[contexts.a]\neyJhSECRET = true"]) {
    const { message } = assertThrows(() => readContexts(text), Error, "unknown key");
    assertEquals(message.includes("SECRET"), false, message);
  }
});
