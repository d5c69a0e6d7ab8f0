// Starts a test environment that all tests of a file share, and stops it after the last one.
import { after } from "node:test";
import { startTestEnv, type TestEnv, type TestEnvOptions } from "./test-env.ts";

/** To be awaited while the file is read; without a bot in it yet. */
export async function sharedTestEnv(options: TestEnvOptions = {}): Promise<TestEnv> {
  const cleanUp: (() => Promise<void> | void)[] = [];
  after(async () => {
    for (const work of cleanUp.reverse()) await work();
  });
  return startTestEnv({ after: (work) => void cleanUp.push(work) }, options);
}

/** The demo's configuration with another policy in the place of its own. */
export function withPolicy(policy: string): (text: string) => string {
  return (text) => text.replace(/^policy:\n(?:[ #].*\n|\n)*/m, policy);
}
