// Accepts the audit log in its current state, by the file that docs/operate/accept.md describes.

import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { acceptFileLine } from "./accept-line.ts";
import type { JumpClock } from "./jump-clock.ts";
import type { TestEnv } from "./test-env.ts";

/** As a person who has found out why: the value that the refusal names, into the file. */
export function writeAcceptFile(testEnv: TestEnv, refusal: string): void {
  writeFileSync(join(testEnv.directory, "data", "accept-log"), `${acceptFileLine(refusal)}\n`);
}

export async function waitUntilAccepted(testEnv: TestEnv, clock: JumpClock): Promise<void> {
  const hand = setInterval(() => clock.jump(5_000), 50);
  const isDone = () => readdirSync(join(testEnv.directory, "data")).includes("accept-log.done");
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 20));
  clearInterval(hand);
}
