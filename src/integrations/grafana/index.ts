// Assembles the Grafana integration, with its verb `dashboards`.
import type { AnySystem } from "../system/define.ts";
import { dashboards } from "./dashboards.ts";
import { system } from "./system.ts";

export const grafana: AnySystem = { ...system, verbs: [dashboards] };
