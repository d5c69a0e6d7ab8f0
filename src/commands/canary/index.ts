// Lists the verbs that start and stop a canary.
import { canary } from "./canary.ts";
import { stopCanary } from "./stop.ts";

export const canaryVerbs = [canary, stopCanary] as const;
