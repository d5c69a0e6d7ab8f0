// `helm rollback`: returns a release to the manifests and values of an earlier revision.

import { badRevisionRisks } from "../../changes/drafts/bad-revision.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { optionalParsedWord } from "../../core/verbs/params.ts";
import { findChangeableRelease, helmAccess, planRelease } from "../../features/helm/model/plan.ts";
import { findRevision, readRevision, releaseParams } from "../../features/helm/model/release.ts";
import { findProblem } from "./releases/bad-revisions.ts";
import { withExpiredValues } from "./releases/expired-values.ts";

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
    revision: optionalParsedWord({ usage: "REVISION", summary: "default: the one deployed before" }, readRevision),
  },
  needs: ["clusters", "manifests", "pastChanges"],
  observe: async (ports, args, { approved = [] }): Promise<Draft | Refusal> => {
    const found = await findChangeableRelease(ports, args);
    if (isRefusal(found)) return found;
    // Planning again keeps the approved revision, because the previous revision may be the broken one by then.
    const approvedRelease = releaseIn(approved);
    const to = findRevision(found, approvedRelease?.base ?? args.revision);
    if (isRefusal(to)) return to;
    // Going back to an uninstalled revision installs it again.
    if (to === found.newest && to.status !== "uninstalled")
      return refuse(
        "already-so",
        `${found.title} is at revision ${to.revision} already.`,
        `Its revisions: \`/ops helm history ${found.words}\``,
      );
    const next = await found.helm.content(to);
    if (isRefusal(next)) return next;
    const hasMoved = approvedRelease !== undefined && approvedRelease.from.uid !== found.newest.uid;
    if (hasMoved && found.newest.status === "deployed" && found.current.fingerprint === next.fingerprint)
      return refuse(
        "already-done",
        `${found.title} is back at revision ${to.revision} already, as revision ${found.newest.revision}.`,
        `Its revisions: \`/ops helm history ${found.words}\``,
      );
    const tooOld = await found.helm.checkCanApply(to, next);
    if (tooOld !== null) return tooOld;
    const title =
      found.newest.status === "uninstalled"
        ? `Bring back revision ${to.revision} of the uninstalled ${found.title}`
        : `Roll back ${found.title} from revision ${found.newest.revision} to ${to.revision}`;
    const planned = await planRelease(found, { action: "rollback", base: to.revision, set: {}, next, title });
    if (isRefusal(planned)) return planned;
    const isSame = found.current.fingerprint === next.fingerprint && found.current.chart === next.chart;
    if (isSame && found.newest.status === "deployed" && releaseIn(planned.changes)?.objects.length === 0)
      return refuse(
        "already-so",
        `Revision ${found.newest.revision} of ${found.title} is the same as revision ${to.revision}, so a rollback would change nothing.`,
        `To choose another one: \`/ops helm history ${found.words}\``,
      );
    const revisionRisks = badRevisionRisks("", to.revision, await findProblem(found, to, ports.pastChanges));
    return withExpiredValues(ports.pastChanges, { ...planned, risks: [...revisionRisks, ...planned.risks] });
  },
  decide: (planned) => planned,
});
