// Assembles the Prometheus integration from its verbs.
import type { AnySystem } from "../system/define.ts";
import { metrics } from "./metrics.ts";
import { rules } from "./rules.ts";
import { system } from "./system.ts";
import { targets } from "./targets.ts";

export const prometheus: AnySystem = { ...system, verbs: [metrics, targets, rules] };
