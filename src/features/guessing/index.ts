// The guessing feature: works out what a person meant by a line that is not an exact command.

import type { Feature } from "../../dispatch/feature.ts";
import { findTimes } from "../../dispatch/parse/times.ts";
import { converse } from "./conversation/converse.ts";
import { shareConversations } from "./conversation/memory.ts";
import { rememberRead } from "./conversation/remember.ts";
import { reread, wouldBeMisread } from "./reread.ts";
import { replyToShellLine } from "./shell/reply.ts";

export const guessingFeature: Feature = {
  name: "guessing",
  run: ({ deps }, signal) => shareConversations(deps, signal),
  expand: replyToShellLine,
  afterRead: rememberRead,
  guessing: {
    converse,
    reread,
    wouldBeMisread,
    async offerForLater({ parsed, when, note, ...timeContext }) {
      // This module is loaded on first use, like the phrase modules.
      const { offerParts } = await import("./offer-parts.ts");
      const parts = [[{ parsed, waitsFor: findTimes(when), end: null }]];
      return offerParts({ parts, leftOut: [], notes: [note] }, "bad-argument", timeContext);
    },
  },
};
