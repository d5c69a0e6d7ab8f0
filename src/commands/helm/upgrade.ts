// `helm upgrade`: changes values of a release, or the version of its chart.

import { chartRepositoriesFor } from "../../core/ports/chart-system.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { Draft, Invocation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flagOf, listFlagOf } from "../../core/verbs/params.ts";
import { assignedValues } from "../../kubernetes/helm-values.ts";
import { chartHighlights, chartRisks, readVersion } from "./releases/chart-version.ts";
import { checkDeployed, findChangeable, helmAccess, planRelease } from "./releases/plan.ts";
import { releaseParams } from "./releases/release.ts";
import {
  checkNoCredential,
  mergeSettings,
  readSet,
  readSetString,
  type Setting,
  setExample,
} from "./releases/set-values.ts";

const verb = "helm upgrade";

export const helmUpgrade = defineChange({
  name: verb,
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
    set: listFlagOf({ usage: "KEY=VALUE", summary: "the values, with commas between" }, readSet),
    setString: listFlagOf({ usage: "KEY=VALUE", summary: "values that stay text, such as 123 or true" }, readSetString),
    version: flagOf({ usage: "VERSION", summary: "another version of the chart, from its repository" }, readVersion),
  },
  needs: ["clusters", "manifests", "systems"],
  observe: async (ports, { set = [], setString = [], ...args }, { approved = [] }): Promise<Draft | Refusal> => {
    const all = [...set, ...setString];
    const { version } = args;
    if (all.length === 0 && version === undefined)
      return refuse("missing-argument", "--set or --version is missing.", setExample);
    const values = mergeSettings(all);
    if (isRefusal(values)) return values;
    const found = await findChangeable(ports, args);
    if (isRefusal(found)) return found;
    const { helm, newest, current, words } = found;
    const { assignments } = values;
    const asked = releaseIn(approved);
    // A request for the stored chart keeps it, even if a repository was configured meanwhile.
    const keepsStored = asked !== undefined && asked.chart === undefined && asked.from.uid === newest.uid;
    const repositories = keepsStored ? [] : chartRepositoriesFor(ports.systems, found.cluster.info.name);
    const next =
      checkDeployed(found) ??
      checkNoCredential(current.values, all) ??
      (await helm.render(newest, { assignments, version, repositories, approved: asked?.chart }));
    if (isRefusal(next)) return next;
    if (next.version === current.version && next.upgradeFingerprint === current.upgradeFingerprint)
      return refuse(
        "already-so",
        `${found.title} has ${all.length === 0 ? "this version" : "these values"} already.`,
        `Its values: \`/ops helm values ${words}\``,
      );
    const to = next.version === current.version ? "" : ` to chart ${next.chart}`;
    const typed = all.length === 0 ? "" : ` with ${values.applied.map(formatSetting).join(",")}`;
    const planned = await planRelease(found, {
      action: "upgrade",
      base: newest.revision,
      set: assignedValues({}, assignments),
      assignments,
      numberTypes: { stored: next.storedIntegers },
      ...(next.pin === undefined ? {} : { chart: next.pin }),
      // Requests of earlier versions of the bot were approved with all hooks.
      next: asked?.fingerprint === next.fingerprint ? next : { ...next, fingerprint: next.upgradeFingerprint },
      title: `Upgrade ${found.title}${to}${typed}`,
    });
    if (isRefusal(planned)) return planned;
    const overridden = values.overridden.map(({ flag, text }) => `${flag} ${text} is overridden by another value.`);
    return {
      ...planned,
      ...questionsOf(planned, args, { all, setString }),
      risks: [...chartRisks(current, next), ...planned.risks],
      highlights: [...overridden, ...chartHighlights(next)],
    };
  },
  decide: (planned) => planned,
});

/** A rule on the argument `set` holds for --set-string too, and one that allows some values allows no other chart with them. */
function questionsOf(
  { alsoDecidedAs = [] }: Draft,
  others: Readonly<Record<string, string | undefined>>,
  { all, setString }: Readonly<Record<"all" | "setString", readonly Setting[]>>,
): Pick<Draft, "decidedAs" | "alsoDecidedAs"> {
  if (all.length === 0) return {};
  const args: Invocation["args"] = Object.fromEntries(
    Object.entries(others).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
  );
  const texts = setString.length === 0 ? {} : { setString: formatTyped(setString) };
  return {
    decidedAs: { verb, args: { ...args, set: formatTyped(all), ...texts } },
    ...(args.version === undefined ? {} : { alsoDecidedAs: [...[alsoDecidedAs].flat(), { verb, args }] }),
  };
}

const formatTyped = (all: readonly Setting[]): string => all.map(({ text }) => text).join(",");

const formatSetting = ({ flag, text }: Setting): string => (flag === "--set" ? text : `${text} (as text)`);
