// Lists the routine checks, in the order in which a digest shows their findings.

import type { Check } from "../../../core/verbs/check.ts";
import { systems } from "../../../integrations/index.ts";
import { backups } from "./backups.ts";
import { bypass } from "./bypass.ts";
import { capacity } from "./capacity.ts";
import { certificates } from "./certificates.ts";
import { drift } from "./drift.ts";
import { grants } from "./grants.ts";
import { health } from "./health.ts";
import { quality } from "./quality.ts";
import { quotas } from "./quotas.ts";
import { security } from "./security.ts";

export const allChecks: readonly Check[] = [
  health,
  backups,
  quality,
  certificates,
  quotas,
  capacity,
  drift,
  grants,
  ...systems.flatMap((system) => system.checks ?? []),
  security,
  bypass,
];
