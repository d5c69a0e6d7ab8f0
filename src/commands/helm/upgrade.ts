// `helm upgrade`: changes values of a release, or the version of its chart.

import { helmUpgradeVerb, releaseIn } from "../../core/records/helm.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { type Param, parsedFlag, parsedListFlag } from "../../core/verbs/params.ts";
import { readVersion } from "../../features/helm/model/chart-version.ts";
import { findChangeableRelease, helmAccess } from "../../features/helm/model/plan.ts";
import { releaseParams } from "../../features/helm/model/release.ts";
import {
  hideUnchecked,
  mergeSettings,
  readSet,
  readSetString,
  type Setting,
  setExample,
} from "../../features/helm/model/set-values.ts";
import { planUpgrade, upgradeRepositories } from "../../features/helm/model/upgrade.ts";

const valuesFlag = (summary: string, read: typeof readSet): Param<readonly Setting[] | undefined> => ({
  ...parsedListFlag({ usage: "KEY=VALUE", summary }, read),
  hide: hideUnchecked,
});

export const helmUpgrade = defineChange({
  name: helmUpgradeVerb,
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: helmAccess,
  summary: "Change values of a Helm release, or the version of its chart",
  examples: [
    "helm upgrade blog --set replicas=3 -n web",
    "helm upgrade blog --set replicas=3 --set-string image.tag=20260105 -n web",
    "helm upgrade blog --version 1.3.0 -n web",
  ],
  params: {
    ...releaseParams,
    set: valuesFlag("the values, with commas between", readSet),
    setString: valuesFlag("values that stay text, such as 123 or true", readSetString),
    version: parsedFlag(
      { usage: "VERSION", summary: "another version of the chart, from its repository" },
      readVersion,
    ),
  },
  needs: ["clusters", "manifests", "systems"],
  observe: async (ports, { set = [], setString = [], ...args }, { approved = [] }): Promise<Draft | Refusal> => {
    const settings = [...set, ...setString];
    if (settings.length === 0 && args.version === undefined)
      return refuse("missing-argument", "--set or --version is missing.", setExample);
    const values = mergeSettings(settings);
    if (isRefusal(values)) return values;
    const found = await findChangeableRelease(ports, args);
    if (isRefusal(found)) return found;
    const givenArgs = Object.entries(args).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]]));
    const repositories = upgradeRepositories(ports.systems, found, approved);
    const upgrade = { ...values, settings, args: Object.fromEntries(givenArgs), repositories, approved };
    const planned = await planUpgrade(found, upgrade);
    if (isRefusal(planned) || settings.length === 0 || releaseIn(planned.changes)?.objects.length !== 0) return planned;
    // Helm accepts any key, so a misspelled one silently changes nothing.
    const unused = "These values change no object of the release. Check how their keys are spelled.";
    return { ...planned, highlights: [...(planned.highlights ?? []), unused] };
  },
  decide: (planned) => planned,
});
