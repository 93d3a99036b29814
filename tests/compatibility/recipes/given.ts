// What the recipes of earlier guides use without defining it.

import type { connect, ConnectOptions, FelixClient } from "@felix/client";

/** What a test gives to a recipe. */
export interface Given {
  /** Connects to the test's broker, whichever address and token the recipe names. */
  readonly connect: typeof connect;
  readonly client: FelixClient;
  /** The broker's `dev.json`. */
  readonly devFile: string;
  readonly print: (...values: unknown[]) => void;
}

export interface Mail {
  readonly to: string;
}
export type Receipt = string;
export type Item = string;
export type Label = string;
export interface Order {
  readonly items: readonly Item[];
}

export const DAY = 86_400_000;
export const tenant: ConnectOptions["tenant"] = "t1";
export const token: ConnectOptions["token"] = "token";
export const credentials = "credentials.json";

export const send = ({ to }: Mail): Promise<Receipt> => Promise.resolve(`sent to ${to}`);
export const sendAll = (mails: readonly Mail[]): Promise<Receipt[]> => Promise.all(mails.map(send));
export const printLabel = (item: Item): Label => `label of ${item}`;
/** Stands for any function of the application. */
export const handle = (..._values: unknown[]): Promise<void> => Promise.resolve();
