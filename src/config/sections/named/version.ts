// Computes the version of a named entry, to which the approval of a run or a schedule is bound.

import { digestOf, shortDigest } from "../../../core/json/digest.ts";
import type { Json } from "../../../core/json/json.ts";

/** `runs` is all of the entry that decides what runs. The order of its keys does not count. */
export const entryVersion = (runs: object): string => shortDigest(digestOf(JSON.parse(JSON.stringify(runs)) as Json));
