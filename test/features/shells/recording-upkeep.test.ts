// Tests what happens to recordings without their recorder: after a crash, after a restore, and when their time is over.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { recordingsConfig } from "../../../src/config/sections/recordings.ts";
import { acceptKeysFile } from "../../../src/core/files/lost-keys.ts";
import { asClusterName } from "../../../src/core/ids.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { eraseOldRecordings } from "../../../src/features/shells/recording/erase.ts";
import { recordingRecords, resetShells, startRecording } from "../../../src/features/shells/recording/index.ts";
import { readVerified } from "../../../src/features/shells/recording/read.ts";
import { closeAbandonedShells } from "../../../src/features/shells/recording/upkeep.ts";
import { temporaryDirectory } from "../../store/samples.ts";
import { sampleShell } from "../../store/shell-samples.ts";
import { nodeArgs } from "../../support/from-sources.ts";
import {
  endEvents,
  exited,
  openRecorder,
  parseCast,
  sha256,
  storedChunks,
  storedFile,
  withStore,
} from "./recording-fixture.ts";

const { id } = sampleShell();
const running = new AbortController().signal;

test("Guarantee (audit): kill -9 leaves a recording that verifies up to its last second", async (t) => {
  const directory = temporaryDirectory(t);
  const file = join(import.meta.dirname, "recording-child.ts");
  const child = spawn(process.execPath, nodeArgs(file, directory), { stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => child.kill("SIGKILL"));
  const exit = once(child, "exit");

  const shown: number[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    shown.push(Number(line));
    if (shown.length > 20 && Number(line) - Number(shown[0]) > 1_700) child.kill("SIGKILL");
  }
  await exit;

  const { deps, clock } = await withStore(t, {}, { directory });
  clock.set(Date.now() + 60_000);
  await closeAbandonedShells(deps);
  const stored = await storedFile(deps);
  assert.partialDeepStrictEqual(await endEvents(deps), [
    { cause: "bot-died", sha256: sha256(stored), isComplete: false },
  ]);

  const recorded = parseCast(stored).output.split("\n").slice(0, -1).map(Number);
  assert.ok(recorded.length > 0);
  assert.deepEqual(recorded, shown.slice(0, recorded.length));
  // The line that finds the store late is shown too.
  const lost = shown.slice(recorded.length, -1);
  assert.ok((lost.at(-1) ?? 0) - (lost[0] ?? 0) <= 1_000, `lost: ${lost}`);
});

test("a replica that only seemed dead adds nothing to a closed recording, and its shell ends once", async (t) => {
  const { deps, advance } = await withStore(t);
  const recorder = await openRecorder(deps);
  assert.equal(await closeAbandonedShells(deps), deps.clock.now() + 10_000);
  assert.deepEqual(await endEvents(deps), []);

  advance(10_000);
  await Promise.all([closeAbandonedShells(deps), closeAbandonedShells(deps)]);
  recorder.output(Buffer.from("late"));
  advance(500);
  assert.equal(await recorder.failed, "not-recorded");
  await recorder.finish(exited);

  const events = await endEvents(deps);
  assert.deepEqual(
    events.map(({ cause, sha256 }) => [cause, sha256]),
    [["bot-died", sha256(await storedFile(deps))]],
  );
});

test("a shell without a chunk, or with a missing one, ends without a hash", async (t) => {
  const directory = temporaryDirectory(t);
  const { deps, store, advance } = await withStore(t, {}, { directory });
  const empty = sampleShell({ id: "sh-empty" });
  await store.transact((tx) => tx.shells.put(empty));
  (await openRecorder(deps)).output(Buffer.from("a"));
  advance(10_000);
  await storedChunks(deps, 2);

  using database = new DatabaseSync(join(directory, "store.db"));
  database.exec("DELETE FROM recording_chunks WHERE position = 0");
  await closeAbandonedShells(deps);

  assert.deepEqual(
    (await endEvents(deps)).map(({ sha256 }) => sha256),
    [null, null],
  );
  assert.equal(await startRecording(deps, empty, { columns: 1, rows: 1 }).failed, "not-recorded");
});

test("after a restore no shell opens or goes on", async (t) => {
  const { deps, store, advance } = await withStore(t);
  const recorder = await openRecorder(deps);
  await store.transact(async (tx) => {
    await tx.shells.put(sampleShell({ id: "sh-1", state: "waiting" }));
    await tx.shells.put(sampleShell({ id: "sh-2", state: "confirmed" }));
  });

  await store.transact(resetShells);
  assert.deepEqual([await store.shells.get("sh-1"), await store.shells.get("sh-2")], [null, null]);
  recorder.output(Buffer.from("a"));
  advance(500);
  assert.equal(await recorder.failed, "not-recorded");

  await closeAbandonedShells(deps);
  assert.equal((await store.shells.get(id))?.state, "ended");
});

test("Guarantee (secrets): a recording is erased from the disk after its time, and that is audited once", async (t) => {
  const directory = temporaryDirectory(t);
  const { deps, store, advance } = await withStore(t, { keepForMs: 60_000 }, { directory });
  await openRecorder(deps, { id: "sh-open" });
  await (await openRecorder(deps)).finish(exited);

  using database = new DatabaseSync(join(directory, "store.db"));
  const chunk = database.prepare("SELECT encrypted FROM recording_chunks WHERE shell = ?").get(id)?.encrypted;
  assert.ok(chunk instanceof Uint8Array);
  const isOnDisk = () =>
    ["store.db", "store.db-wal"].some((name) => readFileSync(join(directory, name)).includes(chunk));
  const erasures = async () =>
    (await store.audit.list({ code: "recording.erased", limit: 9 })).map(({ details }) => details.shell);

  advance(60_000);
  await eraseOldRecordings(deps, running);
  assert.deepEqual([await erasures(), isOnDisk()], [[], true]);

  // A process dies after the audit event, and two others go on.
  advance(1);
  const dying = new AbortController();
  await eraseOldRecordings({ ...deps, nudge: () => dying.abort() }, dying.signal);
  assert.deepEqual([await erasures(), isOnDisk()], [[id], true]);
  await Promise.all([eraseOldRecordings(deps, running), eraseOldRecordings(deps, running)]);

  assert.deepEqual([await erasures(), isOnDisk()], [[id], false]);
  assert.deepEqual([await store.shells.get(id), await store.recordings.get(id)], [null, null]);
  assert.equal((await store.recordings.get("sh-open"))?.chunks, 1);
});

test("a recording outlasts a rotation of the key, for as long as the old key's file is kept", async (t) => {
  const directory = temporaryDirectory(t);
  const before = await withStore(t, {}, { directory });
  await (await openRecorder(before.deps)).finish(exited);
  const file = await storedFile(before.deps);
  await before.store.close();

  const oldKey = join(directory, "keys", "requests.key.until-2027-01-01T00-00-00.000Z");
  renameSync(join(directory, "keys", "requests.key"), oldKey);
  writeFileSync(acceptKeysFile(directory), "accept new requests.key\n");
  const { deps } = await withStore(t, {}, { directory });
  assert.deepEqual(await storedFile(deps), file);

  rmSync(oldKey);
  await assert.rejects(storedFile(deps), { name: "DamagedRecording" });
});

test("Guarantee (audit): a download of another file than the audited one never arrives whole", async (t) => {
  const { deps, store } = await withStore(t);
  const recorder = await openRecorder(deps);
  recorder.output(Buffer.from("the end"));
  await recorder.finish(exited);
  const recording = await store.recordings.get(id);
  assert.ok(recording);

  const sent: Uint8Array[] = [];
  await assert.rejects(async () => {
    for await (const piece of readVerified(deps, recording, { bytes: 0, sha256: "another" })) sent.push(piece);
  }, /changed during its download/);
  assert.deepEqual(parseCast(Buffer.concat(sent)).events, []);
});

test("a recording follows its renamed cluster", async (t) => {
  const { deps, store } = await withStore(t);
  await (await openRecorder(deps)).finish(exited);

  await store.transact(async (tx) => recordingRecords.rename?.(deps as Deps, tx, () => asClusterName("live")));
  assert.deepEqual(await recordingRecords.list(deps as Deps, "prod"), []);
  assert.deepEqual(await recordingRecords.list(deps as Deps, "live"), [{ what: "1 recording", onRename: "follows" }]);
});

test("a recording does not outlive its grant's request", () => {
  const written = { keepForMs: 30, outputMegabytes: 1, totalMegabytes: 1 };
  const keptWith = (requestsMs: number) => recordingsConfig(written, { requestsMs, recordsMs: null, archive: null });
  assert.deepEqual([keptWith(7).keepForMs, keptWith(90).keepForMs], [7, 30]);
});
