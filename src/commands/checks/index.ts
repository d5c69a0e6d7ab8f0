// Lists the verbs for routine checks.
import { capacity } from "../capacity/index.ts";
import { checks } from "./checks.ts";

export const checkVerbs = { title: "Routine checks", verbs: [checks, capacity] } as const;
