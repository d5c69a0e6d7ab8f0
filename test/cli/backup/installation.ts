// An installation's directories and store for the tests of `backup` and `restore`, on SQLite or PostgreSQL.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { TestContext } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import { hashRecord } from "../../../src/audit/chain.ts";
import { signCheckpoint } from "../../../src/audit/checkpoint.ts";
import { directoryCheckpointStore } from "../../../src/audit/checkpoint-store.ts";
import { LogTree } from "../../../src/audit/log-tree.ts";
import { openSigner } from "../../../src/audit/signer.ts";
import type { Store } from "../../../src/core/ports/store.ts";
import { loadOrCreateKey } from "../../../src/store/keys.ts";
import { openStore } from "../../../src/store/open.ts";
import { manualClock, random, sampleEvent, silent, temporaryDirectory } from "../../store/samples.ts";
import { type CliResult, runCli } from "../capture.ts";
import { configText } from "../config.ts";

export interface Installation {
  readonly directory: string;
  readonly data: string;
  readonly checkpoints: string;
  readonly config: string;
  run(...argv: readonly string[]): Promise<CliResult>;
  /** Asserts that the command succeeds, and returns its output. */
  ok(...argv: readonly string[]): Promise<string>;
  open(): Promise<Store>;
  /** Appends entries and signs a checkpoint, as a bot would. */
  append(store: Store, count: number, says?: string): Promise<void>;
  /** The same on a store that it opens and closes. */
  live(count: number, says?: string): Promise<void>;
  /** Returns the file. */
  backUp(name?: string): Promise<string>;
  rows(sql: string): Promise<readonly Record<string, unknown>[]>;
}

export interface Database {
  readonly url: string;
  open(directory: string): Promise<Store>;
  rows: Installation["rows"];
}

export function installation(t: TestContext, database?: Database): Installation {
  const directory = temporaryDirectory(t);
  const [data, checkpoints] = [join(directory, "data"), join(directory, "checkpoints")];
  const config = join(directory, "countersign.yaml");
  writeFileSync(config, configText({ dataDirectory: data, checkpoints }));
  const here: Installation = {
    directory,
    data,
    checkpoints,
    config,
    run: (...argv) => runCli([...argv, "--config", config], database ? { DATABASE_URL: database.url } : {}),
    async ok(...argv) {
      const { code, out, err } = await here.run(...argv);
      assert.equal(code, 0, out + err);
      return out;
    },
    open: () =>
      database?.open(data) ??
      openStore({ directory: data, clock: manualClock(), random, log: silent, seal: hashRecord, minFreeBytes: 0 }),
    async append(store, count, says = directory) {
      const signer = openSigner({ folder: join(data, "keys"), random });
      loadOrCreateKey(data, "secret-tags.key", random);
      await store.transact(async (tx) => {
        for (let index = 0; index < count; index += 1)
          await tx.audit.append(sampleEvent({ details: { index, says, odd: "\u0000\u2028ü'\\" } }));
        await tx.settings.set("signing-key-id", `${signer.name}+${signer.id}`);
      });
      const log = new LogTree(store, signer);
      await log.catchUp();
      const { size } = log.tree;
      await directoryCheckpointStore(checkpoints).keep(signCheckpoint({ size, root: log.tree.root() }, signer), size);
    },
    async live(count, says) {
      const store = await here.open();
      await here.append(store, count, says).finally(() => store.close());
    },
    async backUp(name = "one.backup") {
      await here.ok("backup", join(directory, name));
      return join(directory, name);
    },
    rows: database?.rows ?? (async (sql) => rowsIn(join(data, "store.db"), sql)),
  };
  return here;
}

export function rowsIn(file: string, sql: string): readonly Record<string, unknown>[] {
  const database = new DatabaseSync(file);
  try {
    return database
      .prepare(sql)
      .all()
      .map((row) => ({ ...row }));
  } finally {
    database.close();
  }
}

export function copyKeys(from: Pick<Installation, "data">, to: Pick<Installation, "data">): void {
  cpSync(join(from.data, "keys"), join(to.data, "keys"), { recursive: true });
}

/** The data directory and the checkpoints that a past release saved. */
export function unpackDemo(release: { readonly directory: string }, { directory }: Installation): void {
  const saved = [join(release.directory, "demo.tar.gz"), ".countersign/data", ".countersign/checkpoints"];
  execFileSync("tar", ["-C", directory, "--strip-components=1", "-xzf", ...saved]);
}

/** Each file below the directory with its hash. Without those that SQLite makes for a reader or a lock. */
export function filesIn(directory: string): Record<string, string> {
  const names = existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: "utf8" }) : [];
  const files = names.filter((name) => statSync(join(directory, name)).isFile() && !/(-wal|-shm|\.lock)$/.test(name));
  return Object.fromEntries(files.map((name) => [name, sha256(readFileSync(join(directory, name)))]));
}

const sha256 = (data: string | Buffer): string => createHash("sha256").update(data).digest("hex");

export const textOf = (file: string): string => gunzipSync(readFileSync(file)).toString();

/** The backup with other content, and a checksum that fits it. */
export function edited(file: string, edit: (text: string) => string): Buffer {
  const before = textOf(file).replace(/\{"sha256":.*\n$/, "");
  const text = edit(before);
  assert.ok(text !== before, "the edit changed nothing");
  return gzipSync(`${text}{"sha256":"${sha256(text)}"}\n`);
}
