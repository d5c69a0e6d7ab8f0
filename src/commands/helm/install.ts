// `helm install`: installs a chart of a configured repository as a new release.

import { chartRepositoriesFor } from "../../core/ports/chart-system.ts";
import { helmInstallVerb, type PinnedChart, releaseIn } from "../../core/records/helm.ts";
import type { Draft, Invocation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { type ArgsOf, parsedFlag, parsedWord } from "../../core/verbs/params.ts";
import { readVersion } from "../../features/helm/model/chart-version.ts";
import { chooseChart, readChart } from "../../features/helm/model/choose-chart.ts";
import { planDefinitions } from "../../features/helm/model/definitions.ts";
import { checkNameFree, planInstall } from "../../features/helm/model/install.ts";
import { helmAccess } from "../../features/helm/model/plan.ts";
import { findSite, type ReleaseSite, releaseParams } from "../../features/helm/model/release.ts";
import { checkNoCredential, mergeSettings } from "../../features/helm/model/set-values.ts";
import { settingsInRules } from "../../features/helm/model/upgrade.ts";
import { installSwitches, valuesParams } from "./releases/params.ts";

const params = {
  ...releaseParams,
  chart: parsedWord({ usage: "CHART", summary: "REPOSITORY/NAME, with a configured repository" }, readChart),
  version: parsedFlag({ usage: "VERSION", summary: "the chart's version; default: the newest" }, readVersion),
  ...valuesParams,
  ...installSwitches,
};

export const helmInstall = defineChange({
  name: helmInstallVerb,
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: helmAccess,
  summary: "Install a chart of a configured repository as a new Helm release",
  examples: [
    "helm install cache company/redis -n shop",
    "helm install cache company/redis --version 2.1.0 --set replicas=2 -n cache --create-namespace",
  ],
  params,
  needs: ["clusters", "manifests", "systems"],
  observe: async (ports, args, { approved = [] }): Promise<Draft | Refusal> => {
    const settings = [...(args.set ?? []), ...(args.setString ?? [])];
    const values = checkNoCredential({}, settings) ?? mergeSettings(settings);
    if (isRefusal(values)) return values;
    const site = await findSite(ports, args);
    if (isRefusal(site)) return site;

    // Planning again keeps the approved version, even if a newer one has been published.
    const pin = releaseIn(approved)?.chart;
    const repositories = chartRepositoriesFor(ports.systems, site.cluster.info.name);
    const typed = { ...args.chart, version: args.version ?? pin?.version };
    const chosen = checkNameFree(site) ?? (await chooseChart(repositories, typed, ports.manifests));
    if (isRefusal(chosen)) return chosen;
    const spec = { ...chosen, assignments: values.assignments, approved: pin };
    const chart = site.helm.checkProgram() ?? (await site.helm.openChart(site, spec));
    if (isRefusal(chart)) return chart;

    const exact = exactCommand(site, chart.pin, args);
    const definitions = args.skipCrds ? null : await planDefinitions(site, chart, exact);
    const planned = definitions ?? (await planInstall(site, { chart, values, createNamespace: args.createNamespace }));
    if (isRefusal(planned)) return planned;
    return { ...planned, decidedAs: { ...exact, args: { ...exact.args, ...settingsInRules(settings) } } };
  },
  decide: (planned) => planned,
});

/** Has one spelling for each chart, and its version, so that rules on them hold however the command was typed. */
function exactCommand(site: ReleaseSite, pin: PinnedChart, typed: ArgsOf<typeof params>): Invocation {
  const args: Record<string, string> = {
    release: site.name,
    cluster: site.cluster.info.name,
    namespace: site.namespace,
    chart: `${pin.repository}/${pin.name}`,
    version: pin.version,
  };
  for (const key of ["set", "setString"] as const) {
    const settings = typed[key];
    if (settings !== undefined) args[key] = settings.map(({ text }) => text).join(",");
  }
  for (const key of ["createNamespace", "skipCrds"] as const) if (typed[key]) args[key] = "";
  return { verb: helmInstallVerb, args };
}
