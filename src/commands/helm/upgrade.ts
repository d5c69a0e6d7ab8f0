// `helm upgrade`: changes values of a release, or the version of its chart.

import { helmInstallVerb, helmUpgradeVerb, releaseIn } from "../../core/records/helm.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flag, parsedFlag } from "../../core/verbs/params.ts";
import { readVersion } from "../../features/helm/model/chart-version.ts";
import { findChangeableRelease, helmAccess } from "../../features/helm/model/plan.ts";
import { releaseParams } from "../../features/helm/model/release.ts";
import { mergeSettings, setExample } from "../../features/helm/model/set-values.ts";
import { planUpgrade, upgradeRepositories } from "../../features/helm/model/upgrade.ts";
import { installSwitches, valuesParams } from "./releases/params.ts";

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
    ...valuesParams,
    version: parsedFlag(
      { usage: "VERSION", summary: "another version of the chart, from its repository" },
      readVersion,
    ),
    orInstall: flag({ usage: "CHART", summary: "if there is no such release, request `helm install` of this chart" }),
    ...installSwitches,
  },
  mayBecome: ({ orInstall }) => (orInstall === undefined ? undefined : helmInstallVerb),
  needs: ["clusters", "manifests", "systems"],
  observe: async (ports, typed, { approved = [] }): Promise<Draft | Refusal> => {
    const { set = [], setString = [], orInstall, createNamespace: _, skipCrds: __, ...args } = typed;
    // A person's or an agent's command has become one verb or the other by now.
    if (orInstall !== undefined)
      return refuse(
        "bad-argument",
        "--or-install works only in a command to the running bot, and not in a step.",
        "Write helm install or helm upgrade.",
      );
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
