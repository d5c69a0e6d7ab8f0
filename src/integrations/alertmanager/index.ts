// Assembles the Alertmanager integration from its verbs and checks.

import type { AnySystem } from "../system/define.ts";
import { alerts } from "./alerts.ts";
import { silencesCheck } from "./check.ts";
import { silence } from "./silence.ts";
import { silences } from "./silences.ts";
import { system } from "./system.ts";
import { unsilence } from "./unsilence.ts";

export const alertmanager: AnySystem = {
  ...system,
  verbs: [alerts, silences, silence, unsilence],
  checks: [silencesCheck],
};
