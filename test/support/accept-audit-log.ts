// Accepts the audit log in its current state, as docs/operate/operations.md tells an operator to.
import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { JumpClock } from "./jump-clock.ts";
import type { TestEnv } from "./test-env.ts";

/** As a person who has found out why: the line that the refusal names, into the file that it names. */
export function writeAcceptFile(testEnv: TestEnv, refusal: string): void {
  const line = /accept [0-9a-f]{12}/.exec(refusal)?.[0];
  assert.ok(line, refusal);
  writeFileSync(join(testEnv.directory, "data", "accept-log"), `${line}\n`);
}

export async function waitUntilAccepted(testEnv: TestEnv, clock: JumpClock): Promise<void> {
  const hand = setInterval(() => clock.jump(5_000), 50);
  const isDone = () => readdirSync(join(testEnv.directory, "data")).includes("accept-log.done");
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 20));
  clearInterval(hand);
}
