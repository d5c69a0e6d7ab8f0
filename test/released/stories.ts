// Lists the tests of each past release's data directory, in the order in which they run.
import type { Story } from "./story.ts";
import { story3b64685 } from "./story-3b64685.ts";
import { endsInTurn, resumesWork } from "./story-8f88b5e-ends.ts";
import { showsSignedWork } from "./story-8f88b5e-shows.ts";
import { finishesInSlack } from "./story-8f88b5e-waiting.ts";
import { usesWebPage } from "./story-8f88b5e-web.ts";
import { endsEdits, returnsFirstEdit } from "./story-868c6e6-ends.ts";
import { showsEdits } from "./story-868c6e6-shows.ts";
import { finishesEdits } from "./story-868c6e6-waiting.ts";
import { continues } from "./story-886f920-continues.ts";
import { shows } from "./story-886f920-shows.ts";
import { finishes } from "./story-886f920-waiting.ts";
import { endsWrites, returnsScale } from "./story-3770f88-ends.ts";
import { showsPatches } from "./story-3770f88-shows.ts";
import { finishesPatches } from "./story-3770f88-waiting.ts";
import { endsOnTime } from "./story-a0ea4e8-ends.ts";
import { showsRows } from "./story-a0ea4e8-shows.ts";
import { resumes } from "./story-a0ea4e8-under-way.ts";
import { finishesRequests } from "./story-a0ea4e8-waiting.ts";
import { keepsWatching, showsWatches } from "./story-a0ea4e8-watches.ts";
import { endsWhole } from "./story-steps.ts";

export const stories: Readonly<Record<string, readonly Story[]>> = {
  "3b64685": [story3b64685],
  "886f920": [shows, finishes, continues, endsWhole],
  a0ea4e8: [showsRows, showsWatches, resumes, finishesRequests, keepsWatching, endsOnTime, endsWhole],
  "868c6e6": [showsEdits, returnsFirstEdit, finishesEdits, endsEdits, endsWhole],
  "3770f88": [showsPatches, returnsScale, finishesPatches, endsWrites, endsWhole],
  "8f88b5e": [showsSignedWork, resumesWork, usesWebPage, finishesInSlack, endsInTurn, endsWhole],
};
