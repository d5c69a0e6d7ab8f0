// Tries every verb that edits through Helm.

import { testEveryVerb } from "./run.ts";

await testEveryVerb("Helm");
