// Lists the verbs for Argo CD and Flux apps and the objects that they own.

import { apps } from "./apps.ts";
import { owner } from "./owner.ts";
import { suspend } from "./suspend.ts";
import { sync } from "./sync.ts";
import { unsuspend } from "./unsuspend.ts";

export const gitOpsVerbs = { title: "GitOps", verbs: [owner, apps, sync, suspend, unsuspend] } as const;
