// The application's process. Its argument is a file of credentials. Each line of its input is a
// command with its arguments, in JSON, and gets one line in response.

import process from "node:process";
import { createInterface } from "node:readline";
import { Commands } from "./commands.ts";

const commands = new Commands(process.argv[2]!);
for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...args] = JSON.parse(line) as [keyof Commands, ...unknown[]];
  const result = await Reflect.apply(commands[name], commands, args);
  process.stdout.write(`${JSON.stringify(result ?? null)}\n`);
}
process.exit(0);
