// Lists the verbs for incident drills.

import { listDrills } from "./drills.ts";
import { startDrill } from "./start.ts";
import { stopDrill } from "./stop.ts";

export const drillVerbs = { title: "Drills", verbs: [startDrill, stopDrill, listDrills] } as const;
