// Runs the tests of a release's data directory on one bot. Each test finds what the one before it left.
import { after, before, describe } from "node:test";
import type { Ending } from "../support/town.ts";
import type { KeptDemo } from "./kept-demo.ts";

export type Story = (opened: () => KeptDemo) => void;

export function describeStory(title: string, open: (t: Ending) => Promise<KeptDemo>, parts: readonly Story[]): void {
  describe(title, () => {
    const endings: (() => Promise<void>)[] = [];
    let demo: KeptDemo;
    before(async () => {
      demo = await open({ after: (end) => void endings.push(end) });
    });
    after(async () => {
      for (const end of endings.toReversed()) await end();
    });
    for (const part of parts) part(() => demo);
  });
}
