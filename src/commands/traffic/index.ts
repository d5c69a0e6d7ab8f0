// Verbs on where requests go.

import { canary } from "../canary/canary.ts";
import { stopCanary } from "../canary/stop.ts";
import { switchService } from "./switch.ts";
import { traffic } from "./traffic.ts";

export const trafficVerbs = { title: "Traffic", verbs: [traffic, switchService, canary, stopCanary] } as const;
