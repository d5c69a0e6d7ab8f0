// Lists the verbs for Argo Rollouts.
import { abort } from "./abort.ts";
import { promote } from "./promote.ts";
import { retry } from "./retry.ts";
import { rollouts } from "./rollouts.ts";
import { undo } from "./undo.ts";

export const rolloutVerbs = { title: "Argo Rollouts", verbs: [rollouts, promote, abort, retry, undo] } as const;
