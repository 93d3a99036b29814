// The catalog of a single development broker: the built-in and `--catalog` entries, plus what was
// created through its admin API. Changes run one at a time, except that creations of different
// names share one write. Each resolves only after the broker has applied it.

import { readFileOrNull } from "@felix/service";
import { shardDirectoryName } from "@felix/storage";
import { join, resolve } from "@std/path";
import { CatalogError, kafkaSettingsOf } from "../catalog/catalog_file.ts";
import type { JobRetention, KafkaSettings } from "../catalog/catalog_file.ts";
import { KAFKA_FIELDS, parseCatalog, readYaml } from "../catalog/parse_catalog.ts";
import { writeWhole } from "./development_token.ts";
import { writeCatalog } from "./state.ts";

/** A stream or cache as a catalog file has it. */
export interface Entry extends KafkaSettings {
  readonly name: string;
  readonly shards?: number | null;
  readonly durable?: boolean | null;
  readonly routing?: string | null;
  readonly retention?: Readonly<Record<string, number | null>> | null;
  readonly cleanup_policy?: "compact" | null;
  readonly max_bytes?: number | null | undefined;
  readonly job_retention?: JobRetention | null | undefined;
  readonly as_created?: boolean | null | undefined;
  /** Tells it from earlier ones of its name; absent if `ADDITIONS_FILE` has none for it. */
  creation?: number | undefined;
}

/** The two lists of a namespace. */
export type Kind = "streams" | "caches";

export type NamespaceEntry = { readonly name: string } & Partial<Record<Kind, Entry[] | null>>;

export type CatalogDocument = {
  tenants: { readonly id: string; namespaces?: NamespaceEntry[] | null }[];
};

export interface Scope {
  readonly tenant: string;
  readonly namespace: string;
}

/** A change of one namespace's created entries. */
interface Change {
  readonly scope: Scope;
  readonly edit: (namespace: NamespaceEntry) => void;
}

/** Changes that share one write. */
interface Batch {
  readonly changes: Change[];
  readonly applied: Promise<void>;
}

const CREATED_FILE = "created.json";
/** Holds each entry's `creation` and Kafka settings, which are not part of `CREATED_FILE`. */
const ADDITIONS_FILE = "additions.json";
/** Ends the key of an entry's `kafka_configs` there. */
const CONFIGS_SUFFIX = "/configs";
/** Ends the key of an entry's `as_created` and `job_retention` there, which 0.11.0 refuses. */
const CREATED_SUFFIX = "/created";
const ADDED_KEYS = ["creation", "as_created", "job_retention", ...Object.keys(KAFKA_FIELDS)];
/** Folders of the data directory that hold the logs of each kind (spec/storage.md). */
const LOG_FOLDERS = { streams: [".", "groups", "dead-letters"], caches: ["caches", "counters"] };

/** Returns the catalog's entry for a tenant's namespace; `undefined` if there is none. */
export function namespaceIn(
  { tenants }: CatalogDocument,
  { tenant, namespace }: Scope,
): NamespaceEntry | undefined {
  return tenants.find(({ id }) => id === tenant)?.namespaces
    ?.find(({ name }) => name === namespace);
}

/** Every stream and cache of a catalog, with a path that identifies it. */
function entriesOf({ tenants }: CatalogDocument): (readonly [path: string, Entry])[] {
  return tenants.flatMap(({ id, namespaces }) =>
    (namespaces ?? []).flatMap((namespace) =>
      (["streams", "caches"] as const).flatMap((kind) =>
        (namespace[kind] ?? []).map((entry) =>
          [`${id}/${namespace.name}/${kind}/${entry.name}`, entry] as const
        )
      )
    )
  );
}

export class DevCatalog {
  /** Entries created through the admin API; persisted unless the broker runs in memory. */
  created: CatalogDocument = { tenants: [] };
  /** Makes the broker read its catalog file; resolves when it has. */
  reloadBroker: () => Promise<void> = () => Promise.resolve();
  readonly isInMemory: boolean;
  readonly #directory: string;
  readonly #extra: string | null;
  /** The last parsed catalog file, cached because thousands of streams take a second to parse. */
  #parsed: { readonly text: string; readonly document: CatalogDocument } | null = null;
  #last: Promise<unknown> = Promise.resolve();
  /** The tasks of the last turn, by name, while it has not begun and others may join it. */
  #joinable: Map<string, () => Promise<void>> | null = null;
  /** The changes of the current turn, until they are written. */
  #batch: Batch | null = null;
  /** The last change of a refused batch that was tried alone. */
  #retried: Promise<void> = Promise.resolve();

  /** `extra`: the `--catalog` file. @throws {CatalogError} `created.json` is damaged */
  constructor(directory: string, extra: string | null, isInMemory: boolean) {
    this.#directory = resolve(directory);
    this.#extra = extra;
    this.isInMemory = isInMemory;
    let path = join(this.#directory, CREATED_FILE);
    const text = isInMemory ? null : readFileOrNull(path);
    if (text === null) return;
    try {
      parseCatalog(text);
      this.created = { tenants: JSON.parse(text).tenants ?? [] };
      path = join(this.#directory, ADDITIONS_FILE);
      const additions = JSON.parse(readFileOrNull(path) ?? "{}");
      for (const [name, entry] of entriesOf(this.created)) {
        for (const suffix of ["", CONFIGS_SUFFIX, CREATED_SUFFIX]) {
          Object.assign(entry, additions[name + suffix]);
        }
      }
    } catch (cause) {
      throw new CatalogError(`${path} is damaged: repair or remove it`, { cause });
    }
  }

  /** Everything that the broker serves. Callers share the result, and must not change it. */
  served(): CatalogDocument {
    const text = Deno.readTextFileSync(join(this.#directory, "catalog.yml"));
    if (this.#parsed?.text !== text) {
      this.#parsed = { text, document: readYaml(text) as CatalogDocument };
    }
    return this.#parsed.document;
  }

  /** Runs `task` after all earlier ones. */
  inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    this.#joinable = null;
    return result;
  }

  /**
   * Like `inTurn`, but waiting tasks with different names run together. Each must call `change`, if
   * at all, before it first waits.
   */
  inSharedTurn<Result>(name: string, task: () => Promise<Result>): Promise<Result> {
    if (this.#joinable === null || this.#joinable.has(name)) {
      const tasks = new Map<string, () => Promise<void>>();
      this.inTurn(() => {
        if (this.#joinable === tasks) this.#joinable = null;
        return Promise.all([...tasks.values()].map((run) => run()));
      });
      this.#joinable = tasks;
    }
    return new Promise((resolve, reject) => {
      this.#joinable!.set(name, () => task().then(resolve, reject));
    });
  }

  /** Writes the broker's catalog file. @throws {CatalogError} the `--catalog` file is unusable */
  async write(created: CatalogDocument = this.created): Promise<void> {
    await writeCatalog(this.#directory, this.#extra, this.isInMemory, created);
  }

  /** Edits the created entries of a namespace, adding it if needed. Call it within a turn. */
  async change(scope: Scope, edit: Change["edit"]): Promise<void> {
    const { changes, applied } = this.#batch ??= this.#newBatch();
    const change = { scope, edit };
    changes.push(change);
    try {
      await applied;
    } catch (error) {
      // The catalog may have refused another change of the batch, so try this one alone.
      if (!(error instanceof CatalogError) || changes.length === 1) throw error;
      const alone = this.#retried.then(() => this.#apply([change]));
      this.#retried = alone.catch(() => {});
      await alone;
    }
  }

  /** A batch that is written once the tasks of the turn have added their changes. */
  #newBatch(): Batch {
    const changes: Change[] = [];
    const applied = Promise.resolve().then(() => {
      this.#batch = null;
      return this.#apply(changes);
    });
    return { changes, applied };
  }

  async #apply(changes: readonly Change[]): Promise<void> {
    const created = structuredClone(this.created);
    for (const { scope, edit } of changes) {
      if (!created.tenants.some(({ id }) => id === scope.tenant)) {
        created.tenants.push({ id: scope.tenant });
      }
      if (namespaceIn(created, scope) === undefined) {
        const tenant = created.tenants.find(({ id }) => id === scope.tenant)!;
        (tenant.namespaces ??= []).push({ name: scope.namespace });
      }
      edit(namespaceIn(created, scope)!);
    }
    await this.write(created);
    if (!this.isInMemory) {
      const save = (file: string, text: string) =>
        writeWhole(join(this.#directory, file), `${text}\n`, 0o644);
      const additions = entriesOf(created).flatMap(([name, entry]) => {
        const { kafka_configs, ...settings } = kafkaSettingsOf(entry) ?? {};
        const { creation, as_created, job_retention } = entry;
        return [
          [name, { creation, ...settings }],
          ...kafka_configs ? [[name + CONFIGS_SUFFIX, { kafka_configs }]] : [],
          [name + CREATED_SUFFIX, { as_created, job_retention }],
        ];
      });
      await save(ADDITIONS_FILE, JSON.stringify(Object.fromEntries(additions), null, 2));
      const withoutAdditions = (key: string, value: unknown) =>
        ADDED_KEYS.includes(key) ? undefined : value;
      await save(CREATED_FILE, JSON.stringify(created, withoutAdditions, 2));
    }
    this.created = created;
    await this.reloadBroker();
  }

  /** Removes the logs of a stream or cache that the broker no longer serves. */
  async removeLogs(scope: Scope, kind: Kind, { name, shards }: Entry): Promise<void> {
    if (this.isInMemory) return;
    // An earlier definition of the name may have had more shards.
    for (let shard = 0, hadLog = true; shard <= (shards ?? 1) || hadLog; shard++) {
      hadLog = false;
      const log = shardDirectoryName({ ...scope, name, shard });
      for (const folder of LOG_FOLDERS[kind]) {
        await Deno.remove(join(this.#directory, "data", folder, log), { recursive: true })
          .then(() => hadLog = true, (error) => {
            if (!(error instanceof Deno.errors.NotFound)) throw error;
          });
      }
    }
  }
}
