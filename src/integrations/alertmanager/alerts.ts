// `alerts`: lists the firing alerts, most severe and newest first, in few enough lines for a phone.
import { formatServer } from "../../core/config/cluster-scope.ts";
import { isRefusal } from "../../core/refusal.ts";
import { optionalAsTyped } from "../../core/verbs/params.ts";
import { isElsewhere, isNarrowed } from "./clusters.ts";
import { type Matcher, readMatchers } from "./matchers.ts";
import type { Alert } from "./port.ts";
import { alertsMessage } from "./render.ts";
import { system } from "./system.ts";

export const alerts = system.read({
  name: "alerts",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "Alerts that are firing, the worst first",
  examples: ["alerts", "alerts checkout", "alerts severity=critical namespace=shop"],
  params: { which: optionalAsTyped({ usage: "TEXT", summary: "a word of the alert, or matchers: severity=critical" }) },
  observe: async (alertmanager, { which = "" }) => {
    const matchers = which.includes("=") || which.includes("!~") ? readMatchers(which) : ([] as readonly Matcher[]);
    if (isRefusal(matchers)) return matchers;
    const found = await alertmanager.alerts(matchers);
    if (isRefusal(found)) return found;
    const { view } = alertmanager;
    const fitting = matchers.length > 0 ? found : found.filter((alert) => hasText(alert, which));
    if (!isNarrowed(view, matchers)) return { shown: fitting, elsewhere: [], view: { ...view, matcher: null } };
    const { shown = [], elsewhere = [] } = Object.groupBy(fitting, (one) =>
      isElsewhere(view, one) ? "elsewhere" : "shown",
    );
    return { shown, elsewhere, view };
  },
  answer: ({ shown, elsewhere, view }, { which = "" }, { title }) =>
    alertsMessage(shown, { which, on: { title: formatServer(title, view) }, scope: view.scope, elsewhere }),
});

function hasText({ labels, annotations }: Alert, text: string): boolean {
  const wanted = text.trim().toLowerCase();
  return [...Object.values(labels), ...Object.values(annotations)].some((one) => one.toLowerCase().includes(wanted));
}
