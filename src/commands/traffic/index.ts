// Lists the verbs for traffic routing.

import { canaryVerbs } from "../canary/index.ts";
import { switchService } from "./switch.ts";
import { traffic } from "./traffic.ts";

export const trafficVerbs = { title: "Traffic", verbs: [traffic, switchService, ...canaryVerbs] } as const;
