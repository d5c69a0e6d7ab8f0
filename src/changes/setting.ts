// Describes a change of the bot's own settings for the policy and the digest.

import { digestOf } from "../core/json/digest.ts";
import type { RiskFact } from "../core/policy/risk.ts";
import { isHalt } from "../core/records/halt.ts";
import type { SettingChange } from "../core/records/plan.ts";
import type { ChangeView } from "./change-view.ts";

export function settingView(change: SettingChange): ChangeView {
  const { kind, setting, item, before, after } = change;
  const name = `setting ${setting}`;
  const isSwitch = isHalt(setting);
  return {
    name,
    exactName: name,
    recorded: setting,
    typed: item ?? setting,
    holdsSecrets: false,
    lock: ["setting", setting, ...(item === undefined ? [] : [item])].join("/"),
    lines: () => (isSwitch ? [] : [`becomes ${digestOf(after)}`]),
    call: () => null,
    places: () => [],
    // The digest covers only on or off. The audit log has who halted and when.
    content: () =>
      isSwitch ? { kind, setting, before: before !== null, after: after !== null } : { kind, setting, before, after },
    risks: () => haltRisks(change),
  };
}

/** Only the global halt has its risks here. The verbs supply those of other settings. */
function haltRisks(change: SettingChange): readonly RiskFact[] {
  const [before, after] = [change.before, change.after].map((value) => value !== null && value !== false);
  if (change.setting !== "halted" || before === after) return [];
  return after === true
    ? [
        {
          kind: "stops-execution",
          level: "medium",
          says: "The bot makes no changes until somebody continues.",
          object: "",
        },
      ]
    : [{ kind: "resumes-execution", level: "medium", says: "The bot makes changes again.", object: "" }];
}
