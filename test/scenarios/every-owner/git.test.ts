// Tries every verb that edits through Git.

import { testEveryVerb } from "./run.ts";

await testEveryVerb("Git");
