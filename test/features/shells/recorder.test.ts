// Tests the recorder on a real store: what is durable when, what holds the pod back, and what ends a shell.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Store } from "../../../src/core/ports/store.ts";
import { writeWithinMs } from "../../../src/features/shells/recording/chunk-writer.ts";
import { compress } from "../../../src/features/shells/recording/compression.ts";
import { checkRecordingRoom, startRecording } from "../../../src/features/shells/recording/index.ts";
import { temporaryDirectory } from "../../store/samples.ts";
import { sampleShell } from "../../store/shell-samples.ts";
import { pause } from "../../support/pause.ts";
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

/** A store whose transactions wait while it is held. */
function holdable(store: Store) {
  let hold: PromiseWithResolvers<void> | null = null;
  let waiting = 0;
  const transact: Store["transact"] = async (work) => {
    waiting += 1;
    await hold?.promise;
    waiting -= 1;
    return store.transact(work);
  };

  return {
    store: { ...store, transact },
    async holdNext(start: () => void): Promise<void> {
      hold = Promise.withResolvers();
      start();
      while (waiting === 0) await pause();
    },
    release: () => hold?.resolve(),
  };
}

test("Guarantee (audit): a shell's output is durable within a second, encrypted, and its hash is in the audit log", async (t) => {
  const directory = temporaryDirectory(t);
  const { deps, store, advance } = await withStore(t, {}, { directory });
  const recorder = await openRecorder(deps);

  const typed = Buffer.from("password=hunter2\r\n");
  assert.equal(recorder.output(typed), true);
  typed.fill(0);
  advance(999);
  await storedChunks(deps, 2);
  assert.equal(parseCast(await storedFile(deps)).output, "password=hunter2\r\n");

  recorder.output(Buffer.from("bye"));
  await Promise.all([recorder.finish(exited), recorder.finish({ cause: "halted", exitCode: null })]);
  const file = await storedFile(deps);
  assert.equal(parseCast(file).output, "password=hunter2\r\nbye");
  assert.deepEqual((await store.shells.get(id))?.end, { at: deps.clock.now(), ...exited });

  const [event, ...others] = await endEvents(deps);
  assert.partialDeepStrictEqual(event, {
    shell: id,
    ...exited,
    bytes: file.length,
    sha256: sha256(file),
    isComplete: true,
  });
  assert.deepEqual(others, []);

  const compressed = await compress(Buffer.from('[0,"o","password=hunter2\\r\\n"]\n'));
  const files = readdirSync(directory).filter((name) => name.startsWith("store.db"));
  const onDisk = Buffer.concat(files.map((name) => readFileSync(join(directory, name))));
  assert.deepEqual([onDisk.includes("hunter2"), onDisk.includes(compressed)], [false, false]);
});

test("twenty shells share one transaction, and a flood pauses only the shell that floods", async (t) => {
  const { deps: plain, store, advance } = await withStore(t);
  const held = holdable(store);
  const transact = t.mock.method(held.store, "transact");
  const deps = { ...plain, store: held.store };
  const recorders = [];
  for (let n = 0; n < 20; n += 1) recorders.push(await openRecorder(deps, { id: `sh-${n}` }));
  const [flooding, quiet] = recorders;
  assert.ok(flooding && quiet);

  transact.mock.resetCalls();
  for (const recorder of recorders) recorder.output(Buffer.from("a"));
  await held.holdNext(() => advance(500));
  assert.equal(transact.mock.callCount(), 1);

  const piece = Buffer.alloc(32 * 1024, "b");
  let pieces = 1;
  while (flooding.output(piece) && pieces < 100) pieces += 1;
  assert.equal(pieces, 32, "about a megabyte waits");
  assert.equal(quiet.output(Buffer.from("c")), true);

  held.release();
  await flooding.drained();
  await Promise.all(recorders.map((recorder) => recorder.finish(exited)));
  assert.equal(parseCast(await storedFile(deps, "sh-0")).output, `a${"b".repeat(32 * piece.length)}`);
  assert.equal(parseCast(await storedFile(deps, "sh-19")).output, "a");
});

test("Guarantee (audit): a slow store pauses a shell after a second, and one that hangs ends it", async (t) => {
  const { deps: plain, store, advance } = await withStore(t);
  const held = holdable(store);
  const deps = { ...plain, store: held.store };
  const recorder = await openRecorder(deps);

  recorder.output(Buffer.from("a"));
  await held.holdNext(() => advance(500));
  assert.equal(recorder.output(Buffer.from("b")), true);
  advance(500);
  assert.equal(recorder.output(Buffer.from("c")), false);

  advance(writeWithinMs);
  assert.equal(await recorder.failed, "not-recorded");

  // The write that seemed to have failed arrives after all.
  held.release();
  await recorder.finish({ cause: "not-recorded", exitCode: null });
  const file = await storedFile(deps);
  assert.equal(parseCast(file).output, "a");
  assert.partialDeepStrictEqual(await endEvents(deps), [{ sha256: sha256(file), isComplete: false }]);
});

test("Guarantee (audit): a shell ends when the store refuses its output", async (t) => {
  const { deps, store } = await withStore(t, {}, { maxPages: 200 });
  const recorder = await openRecorder(deps);

  recorder.output(Buffer.from(randomBytes(1_500_000).toString("base64")));
  assert.equal(await recorder.failed, "not-recorded");
  assert.equal(recorder.output(Buffer.from("a")), false);

  await store.close();
  await assert.doesNotReject(recorder.finish({ cause: "not-recorded", exitCode: null }));
});

test("at the size limit a shell ends, and what was still on its way is recorded too", async (t) => {
  const { deps } = await withStore(t, { outputMegabytes: 1 });
  const recorder = await openRecorder(deps);

  recorder.output(Buffer.alloc(1_000_000));
  await recorder.drained();
  assert.equal(recorder.output(Buffer.from("a")), false);
  assert.equal(await recorder.failed, "size-limit");

  recorder.output(Buffer.from("b"));
  await Promise.all([recorder.drained(), recorder.finish({ cause: "size-limit", exitCode: null })]);
  assert.equal(parseCast(await storedFile(deps)).output, `${"\0".repeat(1_000_000)}ab`);
  assert.partialDeepStrictEqual(await endEvents(deps), [{ cause: "size-limit", isComplete: true }]);
});

test("when all recordings together reach their limit, a flooding shell ends and none begins", async (t) => {
  const { deps } = await withStore(t, { totalMegabytes: 1 });
  const recorder = await openRecorder(deps);
  assert.equal(await checkRecordingRoom(deps), null);

  recorder.output(Buffer.from(randomBytes(9_000_000).toString("base64")));
  assert.equal(await recorder.failed, "not-recorded");
  assert.match((await checkRecordingRoom(deps))?.message ?? "", /limit of 1 MB/);
  assert.equal(await startRecording(deps, sampleShell({ id: "sh-2" }), { columns: 1, rows: 1 }).failed, "not-recorded");
});

test("recordings stop while the disk still has room for changes", async (t) => {
  const directory = temporaryDirectory(t);
  const { bavail, bsize } = statfsSync(directory);
  const { deps } = await withStore(t, {}, { directory, minFreeBytes: (bavail * bsize) / 3 });

  assert.match((await checkRecordingRoom(deps))?.message ?? "", /disk is nearly full/);
  const recorder = await openRecorder(deps);
  assert.equal(await recorder.failed, "not-recorded");
  await recorder.finish({ cause: "not-recorded", exitCode: null });
  assert.equal((await endEvents(deps)).length, 1);
});

test("output that comes after a shell's end is not recorded", async (t) => {
  const { deps } = await withStore(t);
  const recorder = await openRecorder(deps);

  recorder.output(Buffer.from("before"));
  const finished = recorder.finish(exited);
  assert.equal(recorder.output(Buffer.from("after")), false);

  await finished;
  assert.equal(parseCast(await storedFile(deps)).output, "before");
});

test("half a character does not count as output that waits for the store", async (t) => {
  const { deps, advance } = await withStore(t);
  const recorder = await openRecorder(deps);
  const bytes = Buffer.from("é");

  recorder.output(bytes.subarray(0, 1));
  advance(1_000);
  assert.equal(recorder.output(bytes.subarray(1)), true);

  await recorder.finish(exited);
  assert.equal(parseCast(await storedFile(deps)).output, "é");
});

test("after a write has failed, a shell's output is not stored and holds no other shell back", async (t) => {
  const { deps: plain, store, advance } = await withStore(t);
  const deps = { ...plain, store: { ...store } };
  const broken = await openRecorder(deps);
  const other = await openRecorder(deps, { id: "sh-2" });

  // The commit arrives, but its answer is lost.
  t.mock.method(deps.store, "transact").mock.mockImplementationOnce(async (work) => {
    await store.transact(work);
    broken.output(Buffer.from("b"));
    throw new Error("the connection was lost");
  });
  broken.output(Buffer.from("a"));
  advance(500);
  assert.equal(await broken.failed, "not-recorded");

  broken.output(Buffer.alloc(1024 * 1024, "c"));
  assert.equal(other.output(Buffer.alloc(64 * 1024, "d")), true);

  await other.finish(exited);
  assert.equal(parseCast(await storedFile(deps)).output, "a");
});
