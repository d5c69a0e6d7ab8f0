// Runs the tests of a release's data directory on one bot. Each test finds what the one before it left.
import { after, before, describe } from "node:test";
import type { Teardown } from "../support/test-env.ts";
import type { SavedDemo } from "./saved-demo.ts";

export type Story = (opened: () => SavedDemo) => void;

export function describeStory(title: string, open: (t: Teardown) => Promise<SavedDemo>, parts: readonly Story[]): void {
  describe(title, () => {
    const endings: (() => Promise<void>)[] = [];
    let demo: SavedDemo;
    before(async () => {
      demo = await open({ after: (end) => void endings.push(end) });
    });
    after(async () => {
      for (const end of endings.toReversed()) await end();
    });
    for (const part of parts) part(() => demo);
  });
}
