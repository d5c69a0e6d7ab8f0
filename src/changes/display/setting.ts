// Shows a change of the bot's own settings: on or off for a halt, the effects and entries of a policy, otherwise the changed lines.

import { at, isJsonObject, type Json, type JsonObject, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { code, type Piece, personName, time } from "../../core/messages/message.ts";
import { isHalt } from "../../core/records/halt.ts";
import type { SettingChange } from "../../core/records/plan.ts";
import { visible } from "../../core/text/visible.ts";
import { withoutRunbookSecrets } from "../../kubernetes/redact-diff.ts";
import { exactDiff } from "../../kubernetes/text-diff.ts";
import type { ChangeDisplay } from "../change-view.ts";
import { moreInDiffNote } from "../format.ts";
import { settingView } from "../setting.ts";
import { policyCardParts, policyParts, policyText } from "./policy.ts";

export function settingDisplay(planned: SettingChange): ChangeDisplay {
  const change = withoutFrozenWorkload(planned);
  const { setting, before, after } = change;
  const { effects: _, ...bare } = change;
  const { name } = settingView(change);
  const isSwitch = isHalt(setting);
  const json = () => ({ ...bare, before: shownSetting(before), after: shownSetting(after) });
  if (setting === "policy") {
    const text = () => policyText(change);
    return {
      card: () => ({ kind: "parts", parts: policyCardParts(change) }),
      whole: () => policyParts(change),
      diff: text,
      text,
      json,
    };
  }
  return {
    card: () => ({ kind: "parts", parts: renderParts(change) }),
    diff: () => (isSwitch ? "" : settingDiff(change)),
    text: () => `${name}: ${after === null ? "off" : "on"}`,
    json,
  };
}

/** A person may end a freeze without being allowed to read its workload. The title names it to all others. */
function withoutFrozenWorkload(change: SettingChange): SettingChange {
  const { workload, reason: _, ...before } = mapAt(change.before);
  return workload === undefined ? change : { ...change, before: { ...before, workload: "one workload" } };
}

/** The attached diff has the full change. */
function renderParts(change: SettingChange): readonly Piece[] {
  if (isHalt(change.setting))
    return [{ kind: "text", text: [`Setting ${change.setting}: ${change.after === null ? "off" : "on"}`] }];
  if (change.setting === "freezes") return [freezePart(change)];
  if (change.setting === "passkey") return [passkeyPart(change)];
  if (change.item !== undefined) return [itemPart(change)];
  const lines = settingDiff(change)
    .split("\n")
    .filter((line) => /^[-+](?![-+]{2} )/.test(line));
  const shown = lines.slice(0, settingLinesShown);
  const parts: Piece[] = [{ kind: "code", text: shown.map(visible).join("\n") || "no line changes" }];
  if (lines.length > shown.length) parts.push(moreInDiffNote(lines.length - shown.length));
  return parts;
}

/** The card's title names the subject. The end time appears in each reader's time zone. */
function itemPart({ setting, item, after }: SettingChange): Piece {
  const message = `Setting ${setting}/${item}: ${after === null ? "off" : "on"}`;
  const until = numberAt(after, 0, "until");
  return { kind: "text", text: until === 0 ? [message] : [message, " until ", time(until)] };
}

function passkeyPart({ after }: SettingChange): Piece {
  const fields = [
    { label: "Owner", value: [personName(textAt(after, "userId"))] },
    { label: "Fingerprint", value: [code(textAt(after, "fingerprint"))] },
    { label: "Works at", value: [code(textAt(after, "origin"))] },
  ];
  return { kind: "fields", fields };
}

function freezePart({ item, before, after }: SettingChange): Piece {
  const freeze = after ?? before;
  const subject = `${at(freeze, "window") === undefined ? "Freeze" : "Upgrade window"} ${item}`;
  const words =
    after === null
      ? [`${subject} ends early. It was set to last`]
      : [`${subject} lasts from `, time(numberAt(freeze, 0, "from"))];
  return { kind: "text", text: [...words, " until ", time(numberAt(freeze, 0, "until")), "."] };
}

const settingLinesShown = 40;

/** As YAML, line by line; "" when nothing changes. */
function settingDiff({ setting, before, after }: SettingChange): string {
  const shown = setting === "freezes" ? freezeText : settingText;
  return exactDiff(setting, shown(before), shown(after));
}

function freezeText(freeze: Json): JsonObject | null {
  if (!isJsonObject(freeze)) return settingText(freeze);
  // Not rounded: two plans that differ must have different forms.
  const exactTime = (key: string): string => new Date(numberAt(freeze, 0, key)).toISOString();
  return { ...freeze, from: exactTime("from"), until: exactTime("until") };
}

function settingText(value: Json): JsonObject | null {
  return value === null || isJsonObject(value) ? value : { value };
}

function shownSetting(value: Json): Json {
  const source = at(value, "source");
  return isJsonObject(source) ? { ...mapAt(value), source: withoutRunbookSecrets(source) } : value;
}
