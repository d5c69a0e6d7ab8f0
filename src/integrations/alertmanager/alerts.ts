// `alerts`: what is firing, the worst and newest first, in the few lines that a phone shows.
import { optionalAsTyped } from "../../core/params.ts";
import { isRefusal } from "../../core/refusal.ts";
import { type Matcher, readMatchers } from "./matchers.ts";
import { alertsMessage } from "./render.ts";
import { type Alert, system } from "./system.ts";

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
    return isRefusal(found) || matchers.length > 0 ? found : found.filter((alert) => hasText(alert, which));
  },
  answer: (found, { which = "" }, on) => alertsMessage(found, { which, on }),
});

function hasText({ labels, annotations }: Alert, text: string): boolean {
  const wanted = text.trim().toLowerCase();
  return [...Object.values(labels), ...Object.values(annotations)].some((one) => one.toLowerCase().includes(wanted));
}
