// `helm upgrade`: the stored chart of a release, with some values changed.
import { defineChange } from "../../core/action.ts";
import { flagOf } from "../../core/params.ts";
import type { Draft } from "../../core/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { findChangeable, helmAccess, planRelease, whyNotDeployed } from "./parts/plan.ts";
import { releaseParams } from "./parts/release.ts";
import { readSet, setExample } from "./parts/set-values.ts";

export const helmUpgrade = defineChange({
  name: "helm upgrade",
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: helmAccess,
  summary: "Change values of a Helm release, keeping its chart",
  examples: ["helm upgrade blog --set replicas=3 -n web"],
  params: {
    ...releaseParams,
    set: flagOf({ usage: "KEY=VALUE", summary: "the values, with commas between" }, readSet),
  },
  needs: ["clusters", "manifests"],
  observe: async (ports, { set, ...args }): Promise<Draft | Refusal> => {
    if (set === undefined) return refuse("missing-argument", "--set is missing.", setExample);
    const found = await findChangeable(ports, args);
    if (isRefusal(found)) return found;
    const { helm, newest, words } = found;
    const next = whyNotDeployed(found) ?? (await helm.render(newest, set.values));
    if (isRefusal(next)) return next;
    if (next.fingerprint === found.current.fingerprint)
      return refuse(
        "already-so",
        `${found.title} has these values already.`,
        `Its values: \`/ops helm values ${words}\``,
      );
    const again = await helm.render(newest, set.values);
    if (isRefusal(again)) return again;
    if (again.fingerprint !== next.fingerprint)
      return refuse(
        "unstable-dry-run",
        `The chart of ${found.title} renders differently each time, so nobody can approve the result.`,
        "Give its random or time-based fields fixed values, or upgrade it from the chart's source.",
      );
    const title = `Upgrade ${found.title} with ${set.text}`;
    return planRelease(found, { action: "upgrade", base: newest.revision, set: set.values, next, title });
  },
  decide: (planned) => planned,
});
