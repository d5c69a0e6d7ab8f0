// The guessing feature: finds what a line meant that is no exact command.

import type { Feature } from "../../dispatch/feature.ts";
import { findTimes } from "../../dispatch/parse/times.ts";
import { reread, wouldBeMisread } from "./reread.ts";

export const guessingFeature: Feature = {
  name: "guessing",
  guessing: {
    reread,
    wouldBeMisread,
    async offerForLater({ parsed, when, note, ...here }) {
      // Loaded only now, as the phrases are.
      const { offerParts } = await import("./offer-parts.ts");
      const parts = [[{ parsed, waitsFor: findTimes(when), end: null }]];
      return offerParts({ parts, leftOut: [], notes: [note] }, "bad-argument", here);
    },
  },
};
