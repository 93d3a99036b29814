// One `felix server` with an application's credential, for the routes that need a control plane.

import { Machines } from "../support/clusters/machines.ts";
import { callerOf } from "./api.ts";

const EVERYTHING = "--allow 'stream.manage,stream.publish,stream.subscribe:*' " +
  "--allow 'cache.manage,cache.read,cache.write:*'";

/** Starts the server. `api` calls it with the credential `app`, which is `basic` in base64. */
export async function startServer() {
  await using stack = new AsyncDisposableStack();
  const machines = stack.use(await Machines.create({}));
  await machines.launch([1]);
  const create = async (name: string, flags: string) => {
    await machines.felix(`credential create ${name} ${flags}`);
    const file = JSON.parse(await Deno.readTextFile(`${machines.folder}/${name}.credentials.json`));
    return { ...file, basic: btoa(`${name}:${file.secret}`) };
  };
  const { brokers, ca, basic } = await create("app", EVERYTHING);
  const client = stack.use(Deno.createHttpClient({ caCerts: [ca] }));
  const url = `https://${brokers[0]}`;
  const as = (authorization: string) => callerOf(url, authorization, { client });
  const asNew = async (name: string, flags: string) =>
    as(`Basic ${(await create(name, flags)).basic}`);
  return Object.assign(stack.move(), {
    machines,
    url,
    basic,
    api: as(`Basic ${basic}`),
    as,
    asNew,
  });
}
