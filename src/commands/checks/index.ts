// Lists the verbs for routine checks.
import { checks } from "./checks.ts";

export const checkVerbs = { title: "Routine checks", verbs: [checks] } as const;
