// Tries the verbs that edit through Git: two, or all with PROPERTY_RUNS=full.

import { testEveryVerb } from "./run.ts";

await testEveryVerb("Git");
