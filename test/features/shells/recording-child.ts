// A process that records the time until it is killed. It prints each line that a terminal would have shown.
import { randomBytes } from "node:crypto";
import { hashRecord } from "../../../src/audit/chain.ts";
import { systemClock as clock } from "../../../src/core/time/system-clock.ts";
import { openStore } from "../../../src/store/open.ts";
import { silent } from "../../store/samples.ts";
import { openRecorder, recordingDeps } from "./recording-fixture.ts";

const directory = process.argv[2] ?? "";
const store = await openStore({ directory, clock, random: randomBytes, log: silent, seal: hashRecord });
const recorder = await openRecorder(recordingDeps(store, clock));

for (;;) {
  const line = `${clock.now()}\n`;
  const goesOn = recorder.output(Buffer.from(line));
  process.stdout.write(line);
  await (goesOn ? clock.wait(20) : recorder.drained());
}
