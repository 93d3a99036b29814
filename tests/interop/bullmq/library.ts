// The published BullMQ. It is installed into `.peers/`, so that the repository's lock does not
// hold it.
// deno-lint-ignore-file no-explicit-any -- the library is loaded without its types

import { createRequire } from "node:module";
import { installedPeer } from "../../support/install.ts";

const PACKAGES = "bullmq@6.9.14 ioredis@6.2.0";
export const FOLDER = await installedPeer(
  "bullmq-6.9.14",
  `echo {} >package.json; npm i ${PACKAGES}`,
);

export const DECLARATIONS = `${FOLDER}/node_modules/bullmq/dist/esm`;

/** An object of the library. */
export type Untyped = any;

const require = createRequire(`${FOLDER}/package.json`);
export const bullmq: Untyped = require("bullmq");
export const ioredis: Untyped = require("ioredis");
