// Assembles the Trino and Presto integration from its verbs for queries.
// The verbs on a cluster's size are in src/commands/query-clusters/.

import type { AnySystem } from "../system/define.ts";
import { killQuery } from "./kill-query.ts";
import { queries } from "./queries.ts";
import { system } from "./system.ts";

export const queryEngine: AnySystem = { ...system, verbs: [queries, killQuery] };
