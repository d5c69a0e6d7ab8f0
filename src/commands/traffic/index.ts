// Verbs on where requests go.

import { canaryVerbs } from "../canary/index.ts";
import { switchService } from "./switch.ts";
import { traffic } from "./traffic.ts";

export const trafficVerbs = { title: "Traffic", verbs: [traffic, switchService, ...canaryVerbs] } as const;
