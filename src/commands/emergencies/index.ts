// Lists the verbs for emergencies: halts, freezes and break-glass.
import { breakglass } from "./breakglass.ts";
import { freeze } from "./freeze.ts";
import { freezes } from "./freezes.ts";
import { halt } from "./halt.ts";
import { unfreeze } from "./unfreeze.ts";
import { unhalt } from "./unhalt.ts";

export const emergencies = {
  title: "Emergencies",
  verbs: [freezes, halt, unhalt, freeze, unfreeze, breakglass],
} as const;
