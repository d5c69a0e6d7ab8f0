// `helm rollback`: a release back to the manifests and values of an earlier revision.
import { defineChange } from "../../core/action.ts";
import { optionalWordOf } from "../../core/params.ts";
import type { Draft } from "../../core/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { findChangeable, helmAccess, planRelease } from "./parts/plan.ts";
import { readRevision, releaseParams, revisionOf } from "./parts/release.ts";

export const helmRollback = defineChange({
  name: "helm rollback",
  intent: "rollback",
  alsoDecidedAs: ["rollback"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  access: helmAccess,
  summary: "Roll a Helm release back to an earlier revision",
  examples: ["helm rollback blog -n web", "helm rollback blog 1 -n web"],
  params: {
    ...releaseParams,
    revision: optionalWordOf({ usage: "REVISION", summary: "default: the one deployed before" }, readRevision),
  },
  needs: ["clusters", "manifests"],
  observe: async (ports, args): Promise<Draft | Refusal> => {
    const found = await findChangeable(ports, args);
    if (isRefusal(found)) return found;
    const to = revisionOf(found, args.revision);
    if (isRefusal(to)) return to;
    if (to === found.newest)
      return refuse(
        "already-so",
        `${found.title} is at revision ${to.revision} already.`,
        `Its revisions: \`/ops helm history ${found.words}\``,
      );
    const next = await found.helm.content(to);
    if (isRefusal(next)) return next;
    const title = `Roll back ${found.title} from revision ${found.newest.revision} to ${to.revision}`;
    return planRelease(found, { action: "rollback", base: to.revision, set: {}, next, title });
  },
  decide: (planned) => planned,
});
