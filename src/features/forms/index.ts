// The forms feature: asks a person for the arguments that a command lacks.

import type { Feature } from "../../dispatch/feature.ts";
import { askForMissing, orForm } from "./ask.ts";
import { openForm } from "./port.ts";

export const formsFeature: Feature = { name: "forms", forms: { askForMissing, orForm, open: openForm } };
