// `helm test`: runs the test hooks of a release. They create objects, so it is a change.

import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { checkDeployed, findChangeableRelease, helmAccess, planRelease } from "../../features/helm/model/plan.ts";
import { releaseParams } from "../../features/helm/model/release.ts";

export const helmTest = defineChange({
  name: "helm test",
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: helmAccess,
  summary: "Run the tests of a Helm release",
  examples: ["helm test blog -n web"],
  params: releaseParams,
  needs: ["clusters", "manifests"],
  observe: async (ports, args): Promise<Draft | Refusal> => {
    const found = await findChangeableRelease(ports, args);
    if (isRefusal(found)) return found;
    const { current, newest } = found;
    if (!current.hooks.some(({ events }) => events.includes("test")))
      return refuse("no-such-target", `${found.title} has no tests.`, `Its state: \`/ops helm status ${found.words}\``);
    const title = `Test revision ${newest.revision} of ${found.title}`;
    return (
      checkDeployed(found) ??
      planRelease(found, { action: "test", base: newest.revision, set: {}, next: current, title })
    );
  },
  decide: (planned) => planned,
});
