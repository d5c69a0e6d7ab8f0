// Lists the verbs for data quality.
import { quality } from "./quality.ts";
import { quarantine } from "./quarantine.ts";
import { unquarantine } from "./unquarantine.ts";
import { validate } from "./validate.ts";

export const qualityVerbs = { title: "Data quality", verbs: [quality, validate, quarantine, unquarantine] } as const;
