// `helm upgrade`: changes values of a release and keeps its stored chart.

import type { Draft, Invocation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { listFlagOf } from "../../core/verbs/params.ts";
import { checkDeployed, findChangeable, helmAccess, planRelease } from "./releases/plan.ts";
import { type ReleaseArgs, releaseParams } from "./releases/release.ts";
import { type Assignment, mergeAssignments, readSet, readSetString, setExample } from "./releases/set-values.ts";

export const helmUpgrade = defineChange({
  name: "helm upgrade",
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: helmAccess,
  summary: "Change values of a Helm release, keeping its chart",
  examples: [
    "helm upgrade blog --set replicas=3 -n web",
    "helm upgrade blog --set replicas=3 --set-string image.tag=20260105 -n web",
  ],
  params: {
    ...releaseParams,
    set: listFlagOf({ usage: "KEY=VALUE", summary: "the values, with commas between" }, readSet),
    setString: listFlagOf({ usage: "KEY=VALUE", summary: "values that stay text, such as 123 or true" }, readSetString),
  },
  needs: ["clusters", "manifests"],
  observe: async (ports, { set = [], setString = [], ...args }): Promise<Draft | Refusal> => {
    const all = [...set, ...setString];
    if (all.length === 0) return refuse("missing-argument", "--set is missing.", setExample);
    const values = mergeAssignments(all);
    if (isRefusal(values)) return values;
    const found = await findChangeable(ports, args);
    if (isRefusal(found)) return found;
    const { helm, newest, words } = found;
    const next = checkDeployed(found) ?? (await helm.render(newest, values));
    if (isRefusal(next)) return next;
    if (next.fingerprint === found.current.fingerprint)
      return refuse(
        "already-so",
        `${found.title} has these values already.`,
        `Its values: \`/ops helm values ${words}\``,
      );
    const planned = await planRelease(found, {
      action: "upgrade",
      base: newest.revision,
      set: values.set,
      numberTypes: next.numberTypes,
      next,
      title: `Upgrade ${found.title} with ${values.applied.map(formatAssignment).join(",")}`,
    });
    if (isRefusal(planned)) return planned;
    const highlights = values.overridden.map(({ flag, text }) => `${flag} ${text} is overridden by another value.`);
    // A rule on the argument `set` must hold for --set-string too.
    const decidedAs = {
      verb: "helm upgrade",
      args: { ...typedArgs(args), set: formatTyped(all), setString: formatTyped(setString) },
    };
    return { ...planned, highlights, ...(setString.length === 0 ? {} : { decidedAs }) };
  },
  decide: (planned) => planned,
});

const formatTyped = (all: readonly Assignment[]): string => all.map(({ text }) => text).join(",");

const formatAssignment = ({ flag, text }: Assignment): string => (flag === "--set" ? text : `${text} (as text)`);

const typedArgs = (args: ReleaseArgs): Invocation["args"] =>
  Object.fromEntries(Object.entries(args).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])));
