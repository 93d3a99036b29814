// The rules that all writes share, run through every row of `write_paths.ts` against one
// `felix server`. Each row has a stream and a cache of its own, so rows run concurrently.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { connect, type FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { API_VERSIONS } from "@felix/kafka";
import { z } from "zod";
import { freeKafkaPorts, Machines } from "../../support/clusters/machines.ts";
import { poll, sleep } from "../../support/poll.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { metricIn } from "../../support/servers.ts";
import { accepted, type Login, type Outcome, outcomeOf, type Server, User } from "./user.ts";
import {
  NOT_WRITES,
  type Protocol,
  receiverOf,
  RECEIVERS,
  WRITE_PATHS,
  type WritePath,
} from "./write_paths.ts";

/** A write path, and the name of its stream or cache. */
type Row = WritePath & { readonly name: string };

const ROWS: readonly Row[] = WRITE_PATHS.map((path) => {
  const name = [path.protocol, path.request, path.form ?? []].flat().join("-");
  return { ...path, name };
});
const READ = ["stream.subscribe:*", "cache.read:*"];
const WRITE = [...READ, "stream.publish:*", "cache.write:*"];
/** Longer than `FELIX_ACK_WAIT_TIMEOUT_MS`, and shorter than the caller's. */
const STALL_MS = 3000;
/** How long brokers accept an expired token, for clock skew (spec/auth.md §2). */
const LEEWAY_MS = 60_000;

const isInCache = ({ stores }: Row) => stores === "entry" || stores === "counter";
const notAppended = ({ stores }: Row) =>
  stores !== "record" && stores !== "job" && `it stores no record in a stream, but a ${stores}`;

/** The server, as its administrator sees it. */
interface Site extends Server {
  readonly machines: Machines;
  readonly admin: AdminClient;
  readonly felix: FelixClient;
  readonly metricsUrl: string;
}

async function startSite(stack: AsyncDisposableStack): Promise<Site> {
  const quotas = ROWS.map(({ name }) => `default/user:${name}:principal_publish_bytes_per_sec=1`);
  const machines = stack.use(
    await Machines.create({
      FELIX_QUOTA_OVERRIDES: quotas.join(),
      FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1",
    }),
  );
  const { flags, kafkaPort } = await freeKafkaPorts();
  await machines.launch([1], { flags });
  const read = async (path: string) => JSON.parse(await Deno.readTextFile(path));
  const credentials = await read(machines.admin.credentials);
  const { ports } = await read(`${machines.folder}/prod/node-1/cluster.json`);
  return {
    ...{ machines, credentials, kafkaPort },
    admin: stack.use(new AdminClient(machines.admin)),
    felix: stack.use(await connect(machines.admin)),
    client: stack.use(Deno.createHttpClient({ caCerts: [credentials.ca] })),
    metricsUrl: `http://127.0.0.1:${ports.brokerMetrics}/metrics`,
  };
}

/** Creates the row's stream or cache, waits until it is served, and adds the jobs for values. */
async function create({ admin, felix }: Site, row: Row, retention = {}): Promise<void> {
  const { name } = row;
  await (isInCache(row)
    ? admin.caches.create({ name })
    : admin.streams.create({ name, retention }));
  await poll(async () => {
    if (isInCache(row)) return await felix.cache(name).keys().then(({ keys }) => keys.length === 0);
    return (await felix.stream(name).read()).records.length === 0;
  }, { what: `an empty ${name}`, everyMs: 100 });
  if (row.stores !== "value") return;
  await felix.queue(name).addMany(RECEIVERS.map((id) => ({ id, data: 0 })));
}

async function userOf(site: Site, allow = WRITE, subject = "ada") {
  return new User(site, { token: await site.felix.createToken({ subject, allow }) });
}

/** How often `value` is stored. */
async function timesStored({ felix }: Site, { name, stores }: Row, value: string): Promise<number> {
  if (stores === "counter") return Number(await felix.counters(name).get(value));
  if (stores === "entry") return Number(await felix.cache(name).get(value) !== null);
  if (stores === "schedule") {
    return (await felix.queue(name).schedules()).filter((each) => each.name === value).length;
  }
  if (stores === "value") {
    const { calls = [] } = (await felix.queue(name).job(receiverOf(value)).info({ steps: true }))!;
    return calls.filter((call) => call.kind === "wait" && call.value === value).length;
  }
  const { records } = await felix.stream(name).read({ maxRecords: 10_000 });
  return records.filter((record) => record.text() === JSON.stringify(value)).length;
}

function write(user: User, row: Row, value: string): Promise<unknown> {
  return row.write({ user, name: row.name }, value);
}

async function expect(call: Promise<unknown>, expected: Outcome, why = /./): Promise<true> {
  const [outcome, message] = await outcomeOf(call);
  assertEquals(outcome, expected, message);
  assertMatch(message, why);
  return true;
}

async function needsPermission(site: Site, row: Row): Promise<void> {
  await using reader = await userOf(site, READ);
  await expect(write(reader, row, "forbidden"), "forbidden");
  assertEquals(await timesStored(site, row, "forbidden"), 0);
}

function ownerOfSubjects(site: Site, { name }: Row): Promise<User> {
  return userOf(site, [`stream.subscribe,stream.publish:${name}/ada.>`]);
}

async function staysWithinSubjects(site: Site, row: Row): Promise<void> {
  await using user = await ownerOfSubjects(site, row);
  const writeTo = (subject: string) => row.write({ user, name: row.name, subject }, subject);
  await expect(write(user, row, "no subject"), "forbidden");
  await expect(writeTo("bob.1"), "forbidden");
  await expect(writeTo("ada.1"), row.bySubject ? "done" : "forbidden");
  const stored = ["no subject", "bob.1", "ada.1"].map((value) => timesStored(site, row, value));
  assertEquals(await Promise.all(stored), [0, 0, row.bySubject ? 1 : 0]);

  await using eve = await userOf(site, [
    `stream.subscribe,stream.publish:filter:${row.name}/eve.*`,
  ]);
  const writeAsEve = (subject: string) =>
    row.write({ user: eve, name: row.name, subject }, subject);
  await expect(writeAsEve("eve.1.staff"), "forbidden");
  await expect(writeAsEve("eve.1"), row.bySubject ? "done" : "forbidden");
}

async function readsOnlySubjects(site: Site): Promise<void> {
  const [row] = ROWS as [Row];
  const { name } = row;
  await site.felix.stream(name).publish("secret", { subject: "bob.1" });
  await using user = await ownerOfSubjects(site, row);
  const stream = (await user.felix()).stream(name);
  const { records } = await stream.read({ subjects: ["ada.>"] });
  assertEquals(records.map(({ subject }) => subject), ["ada.1"]);
  const { json } = await user.http(`GET streams/${name}/records?subject=ada.*`);
  assertEquals(json.records.map(({ key }: { key: string }) => key), ["ada.1"]);
  for (const subjects of [undefined, ["bob.1"], ["ada.1", "*.1"], [">"]]) {
    await expect(stream.read({ subjects }), "forbidden");
    await expect(stream.subscribe({ subjects }), "forbidden");
    const query = new URLSearchParams(subjects?.map((filter) => ["subject", filter]));
    for (const route of ["records", "events"]) {
      await expect(user.http(`GET streams/${name}/${route}?${query}`), "forbidden");
    }
  }
  await expect(stream.group("workers").poll(), "forbidden");
  await expect(user.http(`GET queues/${name}/jobs/0@0`), "forbidden");
  await expect(user.http(`POST queues/${name}/claims`, {}), "forbidden");
  await expect((await user.kafka()).fetch(name, 0).then(accepted), "forbidden");
}

async function isBounded(site: Site, row: Row): Promise<void> {
  await using user = await userOf(site);
  const deep = "[".repeat(2000) + "]".repeat(2000);
  const many = `[${"0,".repeat(300_000)}0]`;
  // The body of an HTTP cache entry is not JSON, and neither is anything in Kafka.
  if (row.protocol === "native") {
    await expect(user.native({ type: row.request }, `,"more":${deep}`), "refused", /nest|deep/);
    await expect(user.native({ type: row.request }, `,"more":${many}`), "refused", /262,?144/);
  } else if (row.route !== undefined && row.stores !== "entry") {
    await expect(user.http(row.route(row.name), `{"data":${deep}}`), "refused", /nest|deep/);
    await expect(user.http(row.route(row.name), `{"more":${many}}`), "refused", /262,?144/);
  }
  const huge = "x".repeat((row.protocol === "http" && row.stores === "entry" ? 17 : 9) << 20);
  await expect(write(user, row, huge), "refused");
  await write(user, row, "after the refusals");
}

async function isCharged(site: Site, row: Row): Promise<void> {
  // At one byte per second, the first write uses up the quota for two minutes.
  await using user = await userOf(site, WRITE, row.name);
  await write(user, row, "x".repeat(120));
  // A Kafka batch waits for the quota until its timeout.
  await using hasty = new User(site, user.login, 1000);
  await expect(write(row.protocol === "kafka" ? hasty : user, row, "over"), "quota");
  await expect(write(user, ROWS[0]!, "over"), "quota");
  assertEquals(await timesStored(site, row, "over"), 0);
}

async function isCounted(site: Site, row: Row): Promise<void> {
  const read = async () => {
    const page = await (await fetch(site.metricsUrl)).text();
    return [
      metricIn(page, "felix_publish_requests_total", '"ok"'),
      metricIn(page, "felix_publish_latency_ms_count"),
    ];
  };
  await using user = await userOf(site);
  const before = await read();
  await write(user, row, "counted");
  assertEquals(await read(), before.map((count) => count + 1));
}

/** Writes without a pause, so that the stall finds writes at every stage. */
async function outlastsStall(site: Site, row: Row, stall: Stall): Promise<void> {
  await using user = await userOf(site);
  let count = 0;
  try {
    do {
      await write(user, row, `stall-${count++}`);
      stall.writers.add(row);
    } while (!stall.isOver);
  } finally {
    stall.writers.add(row);
  }
  for (let at = Math.max(0, count - 5); at < count; at++) {
    assertEquals(await timesStored(site, row, `stall-${at}`), 1);
  }
}

interface Stall {
  readonly writers: Set<Row>;
  isOver: boolean;
}

async function stallBroker({ machines }: Site, stall: Stall): Promise<void> {
  const pid = Number(/started the broker, pid (\d+)/.exec(machines.log(1))![1]);
  try {
    await poll(() => stall.writers.size === ROWS.length, { what: "a write by every row" });
    Deno.kill(pid, "SIGSTOP");
    await sleep(STALL_MS);
  } finally {
    stall.isOver = true;
    Deno.kill(pid, "SIGCONT");
  }
}

/** Logs in and writes through every row. The result checks a row once the login has ended. */
async function logIn(site: Site, stack: AsyncDisposableStack, login: Login) {
  const users = new Map(ROWS.map((row) => [row, stack.use(new User(site, login))]));
  await Promise.all(ROWS.map((row) => write(users.get(row)!, row, crypto.randomUUID())));
  return async (row: Row): Promise<void> => {
    const refuses = (user: User, value: string) =>
      expect(write(user, row, value), "unauthenticated");
    const options = { what: "the end of access", everyMs: 200, deadlineMs: 20_000 };
    await poll(() => refuses(users.get(row)!, crypto.randomUUID()), options);
    await using again = new User(site, login);
    await refuses(again, "logged out");
    assertEquals(await timesStored(site, row, "logged out"), 0);
  };
}

async function credentialLogin(site: Site, name: string): Promise<Login> {
  const permissions = WRITE.map((each) =>
    each.replace(/^(\w+)(.*):\*$/, "$1$2:$1:default/default/*")
  );
  const { secret } = await site.admin.credentials.create({ name, permissions });
  const credential = { name, secret };
  await using backend = new User(site, { token: "", credential });
  const token = await (await backend.felix()).createToken({ subject: "ada", allow: WRITE });
  return { token, credential };
}

async function positionNamesLog(site: Site, original: Row): Promise<void> {
  const row = { ...original, name: `${original.name}-recreated` };
  await using user = await userOf(site);
  await create(site, row);
  assert(typeof row.position === "function");
  const usePosition = await row.position({ user, name: row.name }, await write(user, row, "KEY"));
  await site.admin[isInCache(row) ? "caches" : "streams"].delete(row.name);
  await create(site, row);
  // The same write again, so that only the log's identity tells the positions apart.
  await poll(() => write(user, row, "KEY").then(() => true), { everyMs: 100 });
  const use = usePosition();
  if (await use.catch(String) === null) return;
  await expect(use, "refused", /recreated|_failed|"errorCode":100/);
}

async function isJob(site: Site, original: Row): Promise<void> {
  const worked = { ...original, name: `${original.name}-worked` };
  const watched = { ...original, name: `${original.name}-watched` };
  await using user = await userOf(site);
  await using reader = await userOf(site, READ);
  for (const [row, worker] of [[worked, user], [watched, reader]] as const) {
    await create(site, row, { maxAgeSeconds: 1 });
    assertEquals(await (await worker.felix()).queue(row.name).claim(), []);
  }
  for (const value of ["invalid", "job"]) await write(user, worked, value);
  // An add pins retention by itself, with the producer's permission.
  await write(user, original.stores === "job" ? { ...ROWS[0]!, name: watched.name } : watched, "x");
  await poll(async () => await timesStored(site, watched, "x") === 0, {
    what: "the expiry of a later record that only a reader has polled for",
    everyMs: 500,
  });
  const schema = z.literal("job").transform((text) => text.toUpperCase());
  const queue = (await user.felix()).queue(worked.name, { schema });
  const job = await poll(async () => (await queue.claim({ waitMs: 1000 }))[0], { what: "the job" });
  assertEquals(job.data, "JOB");
  await job.complete();
  assertEquals((await queue.counts()).dead, 1);
}

/** The keys of one of the broker's tables of requests, which no entry point exports. */
function keysOf(file: string, table: string): string[] {
  const source = Deno.readTextFileSync(new URL(`broker/server/${file}`, REPOSITORY_ROOT));
  const body = source.split(`const ${table}`)[1]!.split("\n};")[0]!;
  return body.match(/(?<=^ {2}"?)[\w.]+/gm)!;
}

async function listsEveryRequest(site: Site): Promise<void> {
  await using user = await userOf(site);
  const { paths } = (await user.http("GET openapi.json")).json;
  const served: Record<Protocol, string[]> = {
    native: [
      ...keysOf("request_table.ts", "REQUESTS"),
      ...keysOf("session_requests.ts", "HANDLERS"),
    ],
    http: Object.values<object>(paths).flatMap(Object.values).map((each) => each.operationId),
    kafka: API_VERSIONS.map(({ name }) => name),
  };
  for (const protocol of ["native", "http", "kafka"] as const) {
    const rows = ROWS.filter((row) => row.protocol === protocol).map(({ request }) => request);
    const others = Object.values(NOT_WRITES).flatMap((each) => each[protocol]?.split(/\s+/) ?? []);
    assertEquals(
      served[protocol].sort(),
      [...new Set(rows), ...others].sort(),
      `each ${protocol} request must be in either WRITE_PATHS or NOT_WRITES of write_paths.ts`,
    );
  }
}

Deno.test("every way to write follows the same rules", async (test) => {
  await using stack = new AsyncDisposableStack();
  const site = await startSite(stack);
  await Promise.all(ROWS.map((row) => create(site, row)));

  /** Checks every row, except those for which `exemption` gives a reason. */
  const rule = (
    name: string,
    check: (site: Site, row: Row) => Promise<void>,
    { exemption = (_: Row): string | false => false, isSerial = false } = {},
  ) =>
    test.step(name, async () => {
      const failures: string[] = [];
      const run = (row: Row) =>
        check(site, row).catch(({ message, cause = "" }) =>
          void failures.push(`${row.name}: ${message} ${cause}`)
        );
      const rows = ROWS.filter((row) => !exemption(row));
      if (isSerial) { for (const row of rows) await run(row); }
      else await Promise.all(rows.map(run));
      assert(failures.length === 0, failures.join("\n"));
    });

  // The other rules run while this token expires.
  const token = await site.felix.createToken({ subject: "ada", allow: WRITE, ttlMs: 1000 });
  const expiredAtMs = Date.now() + 1000 + LEEWAY_MS;
  const hasExpired = await logIn(site, stack, { token });

  await test.step("the table lists every request", () => listsEveryRequest(site));
  await rule("a write needs permission", needsPermission);
  await rule("a permission on subjects allows only records with those", staysWithinSubjects);
  await test.step("no protocol reads beyond the permitted subjects", () => readsOnlySubjects(site));
  await rule("an input out of bounds is refused", isBounded, { isSerial: true });
  await rule("a write is charged to the one quota, and refused over it", isCharged);
  await rule("a write is counted and timed", isCounted, { exemption: notAppended, isSerial: true });

  const stall = { writers: new Set<Row>(), isOver: false };
  await Promise.all([
    rule(
      "a write outlasts a stall, and is stored once",
      (_, row) => outlastsStall(site, row, stall),
    ),
    stallBroker(site, stall),
  ]);

  for (const end of ["delete", "rotate"] as const) {
    await using users = new AsyncDisposableStack();
    const hasEnded = await logIn(site, users, await credentialLogin(site, end));
    await site.admin.credentials[end](end);
    await rule(`access ends with credentials.${end}`, (_, row) => hasEnded(row));
  }
  await rule("a position names its log", positionNamesLog, {
    exemption: ({ position = "it has no position" }) => typeof position === "string" && position,
  });
  await rule("a record is a job", isJob, { exemption: notAppended });

  await sleep(expiredAtMs - Date.now());
  await rule("access ends when the token expires", (_, row) => hasExpired(row));

  const stranded = stack.use(new User(site, (await userOf(site)).login, 2000));
  await poll(() => stranded.felix());
  await site.machines.kill(1);
  await rule("a write that was never sent is a refusal", async (_, row) => {
    // Until the client has noticed, a write may still be sent.
    await poll(() => expect(write(stranded, row, "unsent"), "refused"), { what: "a refusal" });
  }, {
    exemption: ({ protocol, form }) =>
      (protocol !== "native" || form === "json") && "the caller's own library reports that",
  });
});
