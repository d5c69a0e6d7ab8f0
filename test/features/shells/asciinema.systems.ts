// Plays a stored recording with the real asciinema.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isInstalled } from "../../ci/debian.ts";
import { temporaryDirectory } from "../../store/samples.ts";
import { endEvents, exited, openRecorder, storedFile, withStore } from "./recording-fixture.ts";

test("asciinema plays a recording, and sha256sum prints the hash of the audit log", async (t) => {
  assert.ok(isInstalled("asciinema"), "This test needs Debian's asciinema.");
  const { deps, advance } = await withStore(t);
  const recorder = await openRecorder(deps);

  const shown = '\x1b[1m"größe" \\ 🙂 \u2028\u0085\x7f\0\x1b[0m\r\n';
  for (const byte of Buffer.from(shown)) recorder.output(Uint8Array.of(byte));
  advance(20);
  recorder.resize({ columns: 120, rows: 40 });
  recorder.output(Uint8Array.of(0xff, 0x41, 0xe2));
  await recorder.finish(exited);

  const directory = temporaryDirectory(t);
  const file = join(directory, "sh-4k7m2qx.cast");
  writeFileSync(file, await storedFile(deps));
  const env = { PATH: process.env.PATH, HOME: directory, LC_ALL: "C.UTF-8" };
  // Without a terminal of its own it takes no keys, and changes no terminal's mode.
  const played = execFileSync("setsid", ["asciinema", "play", file], { env, encoding: "utf8" });
  assert.equal(played, `${shown}\ufffdA\ufffd`);

  const [event] = await endEvents(deps);
  assert.equal(execFileSync("sha256sum", [file], { encoding: "utf8" }), `${event?.sha256}  ${file}\n`);
});
