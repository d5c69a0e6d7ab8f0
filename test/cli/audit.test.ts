// Tests `countersign audit` through a running bot, on a closed store, and on exported files.
import assert from "node:assert/strict";
import {
  chmodSync,
  chownSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { controlPath, listenForControl } from "../../src/app/server/control.ts";
import { hashRecord } from "../../src/audit/chain.ts";
import { signCheckpoint } from "../../src/audit/checkpoint.ts";
import { directoryCheckpointStore } from "../../src/audit/checkpoint-store.ts";
import { exportLines } from "../../src/audit/export.ts";
import { LogTree } from "../../src/audit/log-tree.ts";
import { formatVkey } from "../../src/audit/note.ts";
import { openSigner } from "../../src/audit/signer.ts";
import { markMoved } from "../../src/store/moved.ts";
import { openStore } from "../../src/store/open.ts";
import { eventNumber } from "../audit/logs.ts";
import { manualClock, random, silent, temporaryDirectory } from "../store/samples.ts";
import { runCli } from "./capture.ts";
import { configText } from "./config.ts";

/** A data directory with ten records, of which the checkpoint outside vouches for seven. */
async function installation(t: TestContext) {
  const directory = temporaryDirectory(t);
  const [data, outside, file] = [join(directory, "data"), join(directory, "outside"), join(directory, "c.yaml")];
  writeFileSync(file, configText({ dataDirectory: data, checkpoints: outside }));
  const store = await openStore({
    directory: data,
    clock: manualClock(),
    random,
    log: silent,
    seal: hashRecord,
    minFreeBytes: 0,
  });
  const signer = openSigner({ folder: join(data, "keys"), random });
  const checkpointStore = directoryCheckpointStore(outside);
  const tree = new LogTree(store, signer);
  const sign = async () => {
    await tree.catchUp();
    const size = tree.tree.size;
    const note = signCheckpoint({ size, root: tree.tree.root() }, signer);
    await checkpointStore.keep(note, size);
    return { note, size, key: formatVkey(signer) };
  };
  const append = (from: number, until: number) =>
    store.transact(async (tx) => {
      for (let index = from; index < until; index += 1)
        await tx.audit.append(eventNumber(index, { text: "line\u2028separators\u2029 and \r in a name" }));
    });
  await append(0, 7);
  await sign();
  await append(7, 10);
  return { directory, data, outside, file, store, signer, sign };
}

async function withBot(t: TestContext) {
  const made = await installation(t);
  const control = await listenForControl({
    path: controlPath(made.data),
    log: silent,
    source: {
      status: async () => ({
        version: "1",
        startedAt: 0,
        records: 10,
        backlog: { count: 0, oldestCreatedAt: null },
        sealed: null,
        changesStopped: [],
      }),
      auditLines: () => exportLines(made.store),
      proving: made.sign,
      takeAcceptances: async () => undefined,
      prunable: async () => ({ kind: "pruned", records: 7, requests: 2, others: 5 }),
    },
  });
  t.after(async () => {
    await control.close();
    await made.store.close();
  });
  return made;
}

test("while the bot runs, verify reads the log through it", async (t) => {
  const { file } = await withBot(t);
  assert.deepEqual(await runCli(["audit", "verify", "--config", file]), {
    code: 0,
    out: "10 entries are intact, and 1 signed checkpoint covers 7 of them. The last 3 are newer than every checkpoint: only the hash chain covers them.\n",
    err: "",
  });
});

test("prove has the running bot sign first, so that the newest records are proved too", async (t) => {
  const { file, directory } = await withBot(t);
  const out = join(directory, "proofs");
  const ran = await runCli(["audit", "prove", "r-0000003", "--out", out, "--config", file]);
  assert.deepEqual([ran.code, ran.out], [0, "r-0000003-3  write.intended\nr-0000003-8  write.done\n"]);
  const [record, proof] = ["json", "tlog-proof"].map((end) => join(out, `r-0000003-8.${end}`));
  const checked = await runCli(["audit", "check-proof", proof ?? "", record ?? "", `--config=${file}`]);
  assert.deepEqual([checked.code, checked.out], [0, "Proved: the entry is number 8 of the log's first 10.\n"]);
});

test("prune --dry-run says what the running bot would prune; without a bot, or the flag, it says why not", async (t) => {
  const { file } = await withBot(t);
  const asked = await runCli(["audit", "prune", "--dry-run", "--config", file]);
  assert.deepEqual(
    [asked.code, asked.out],
    [
      0,
      "The next pruning would delete the documents of 2 requests, the content of 7 audit log entries and 5 other expired rows. Nothing was changed.\n",
    ],
  );
  const bare = await runCli(["audit", "prune", "--config", file]);
  assert.equal(bare.code, 2);
  assert.match(
    bare.err,
    /The bot prunes once a day by itself, as set in retention\. .*countersign audit prune --dry-run/,
  );
  const alone = await installation(t);
  await alone.store.close();
  const none = await runCli(["audit", "prune", "--dry-run", "--config", alone.file]);
  assert.equal(none.code, 1);
  assert.match(none.err, /No bot is running on .*, and only a running bot can tell/);
});

test("when no bot runs the store itself is opened, and closed again", async (t) => {
  const { file, store, directory } = await installation(t);
  await store.close();
  const verified = await runCli(["audit", "verify"], { COUNTERSIGN_CONFIG: file });
  assert.equal(verified.code, 0, verified.err);
  const out = join(directory, "log.jsonl");
  const exported = await runCli(["audit", "export", "--out", out, "--config", file]);
  const written = `10 entries written to ${out}, the newest checkpoint to ${out}.checkpoint\n`;
  assert.deepEqual([exported.code, exported.out], [0, written]);
});

test("an auditor reads an exported log in sentences, with nothing but the public key, and hears when it was altered", async (t) => {
  const { file, data, directory } = await withBot(t);
  const log = join(directory, "log.jsonl");
  await runCli(["audit", "export", "--out", log, "--config", file]);
  const key = readFileSync(join(data, "keys", "audit.vkey"), "utf8").trim();
  const ask = (...words: readonly string[]) =>
    runCli(["audit", ...words, "--log", log, "--key", key], {
      COUNTERSIGN_CONFIG: join(directory, "there-is-none.yaml"),
    });
  const story = await ask("r-0000001");
  assert.equal(story.code, 0, story.err);
  assert.match(
    story.out,
    /^\d{4}-\d\d-\d\d \d\d:\d\d UTC {2}The bot changed dev:shop\/deployment\/checkout\.\n[\s\S]*\n\n10 entries are intact, and 1 /,
  );
  assert.match((await ask("chekout", "--since", "30d")).out, /^No entry /);
  assert.match((await ask("checkout", "--since", "soon")).err, /--since: “soon” is not a duration/);
  assert.match((await ask("checkout", "--limit", "0")).err, /--limit must be a number from 1 up, not “0”/);
  writeFileSync(log, readFileSync(log, "utf8").replace('"index":4', '"index":5'));
  const altered = await ask("r-0000001");
  assert.equal(altered.code, 1);
  assert.match(altered.out, /entry 4|hash/i);
});

test("a snapshot of a running bot's directory is verified where it lies, and nothing is made in it", async (t) => {
  const { data, outside, directory, store } = await installation(t);
  t.after(() => store.close());
  const copy = join(directory, "snapshot");
  cpSync(data, copy, { recursive: true });
  rmSync(join(copy, "store.db-shm"));
  assert.ok(statSync(join(copy, "store.db-wal")).size > 0, "the journal holds what the file does not yet");
  const before = readdirSync(copy);
  // As another user's where this runs as root, to whom every directory is writable.
  if (process.getuid?.() === 0) chownSync(join(copy, "store.db"), 65_534, 65_534);
  else chmodSync(copy, 0o500);
  const file = join(directory, "snapshot.yaml");
  writeFileSync(file, configText({ dataDirectory: copy, checkpoints: outside }));
  const ran = await runCli(["audit", "verify", "--config", file]);
  assert.equal(ran.code, 0, ran.err);
  assert.match(ran.out, /^10 entries are intact, and 1 signed checkpoint covers 7 of them/);
  assert.deepEqual(readdirSync(copy), before);
  chmodSync(copy, 0o700);
});

test("a log that lies in a database by now is looked for there", async (t) => {
  const { file, store, data } = await installation(t);
  await store.close();
  markMoved(data, "db.example.com:5432/countersign");
  const ran = await runCli(["audit", "verify", "--config", file]);
  assert.equal(ran.code, 1);
  assert.match(ran.err, /is in db\.example\.com:5432\/countersign: set DATABASE_URL/);
});

test("an exported log verifies elsewhere with nothing but files and the public key, whatever its records hold", async (t) => {
  const { file, outside, data, directory } = await withBot(t);
  const elsewhere = join(directory, "elsewhere");
  mkdirSync(elsewhere);
  const log = join(elsewhere, "log.jsonl");
  await runCli(["audit", "export", "--out", log, "--config", file]);
  const key = readFileSync(join(data, "keys", "audit.vkey"), "utf8").trim();
  const argv = ["audit", "verify", "--log", log, "--checkpoints", outside, "--key", key];
  const ran = await runCli(argv, { COUNTERSIGN_CONFIG: join(directory, "there-is-none.yaml") });
  assert.equal(ran.code, 0, ran.err);
  writeFileSync(log, readFileSync(log, "utf8").replaceAll("\n", "\r\n"));
  assert.equal((await runCli(argv)).code, 0);
  writeFileSync(log, readFileSync(log, "utf8").replace('"index":4', '"index":5'));
  const altered = await runCli(argv);
  assert.deepEqual([altered.code, altered.out.split("\n").at(-2)], [1, "First bad entry: 4"]);
});

test("a store that another process holds without answering is said to be in use", async (t) => {
  const { file, store } = await installation(t);
  t.after(() => store.close());
  const ran = await runCli(["audit", "verify", "--config", file]);
  assert.equal(ran.code, 1);
  assert.match(ran.err, /Another Countersign process uses the store/);
});

test("an installation that never ran is told so, and nothing is made", async (t) => {
  const directory = temporaryDirectory(t);
  const file = join(directory, "c.yaml");
  const [data, outside] = [join(directory, "data"), join(directory, "outside")];
  writeFileSync(file, configText({ dataDirectory: data, checkpoints: outside }));
  mkdirSync(outside);
  mkdirSync(join(data, "keys"), { recursive: true });
  openSigner({ folder: join(data, "keys"), random });
  const ran = await runCli(["audit", "verify", "--config", file]);
  assert.equal(ran.code, 1);
  assert.match(ran.err, /No store found under .*: check dataDirectory/);
  assert.deepEqual(readdirSync(data), ["keys"]);
});

test("wrong words exit with 2 and the usage", async () => {
  const none = { COUNTERSIGN_CONFIG: "" };
  assert.match((await runCli(["audit", "verify", "--config"], none)).err, /--config needs a value/);
  const unknown = await runCli(["audit", "verifi", "--log", "a", "--checkpoints", "b", "--key", "c"]);
  assert.deepEqual([unknown.code, unknown.out], [2, ""]);
  assert.match(unknown.err, /countersign audit verify/);
});
