// Shows a change in an outside system.

import { isJsonObject } from "../../core/json/json.ts";
import type { HeldMembership } from "../../core/records/access.ts";
import { findMembership, type MembershipTransition } from "../../core/records/membership.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isStatement } from "../../core/records/statement.ts";
import { visible } from "../../core/text/visible.ts";
import { textDiff } from "../../kubernetes/text-diff.ts";
import type { ChangeDisplay } from "../change-view.ts";
import { effectLines, effectName, effectView, redactedSides } from "../effect.ts";
import { briefValue, valueText } from "../format.ts";
import { podCommandDisplay } from "./pod-command.ts";
import { sqlDisplay } from "./sql.ts";
import { statementDisplay } from "./statement.ts";

export function effectDisplay(change: EffectChange): ChangeDisplay {
  const membership = findMembership(change);
  if (membership !== null) return membershipDisplay(membership, effectView(change).name);
  const { unshown: _, objects: _objects, ...shown } = change;
  const { input, before } = shown;
  const name = effectName(change);
  return {
    card: () => ({ kind: "lines", title: `+ ${name}`, lines: effectLines(change, valueText) }),
    diff: () => textDiff(name, isJsonObject(before) || before === null ? before : { before }, input),
    text: () => [name, ...effectLines(change, briefValue).map((line) => `  ${line}`)].join("\n"),
    json: () => ({ ...shown, ...redactedSides(change) }),
    ...(isStatement(change) && statementDisplay(change)),
    ...podCommandDisplay(change),
    ...sqlDisplay(change),
  };
}

function membershipDisplay(change: HeldMembership & MembershipTransition, name: string): ChangeDisplay {
  const { target, role, member, before, after } = change;
  const sign = before === after ? "  keep" : after ? "+ add" : "- remove";
  const line = `${sign} ${visible(member.name)} (${visible(member.id)}): member of ${visible(role)} on ${target}`;
  return {
    card: () => ({ kind: "lines", title: line, lines: [] }),
    diff: () => `${line}\n`,
    text: () => `${name}: ${before} → ${after}`,
    json: () => ({ kind: "membership", ...change, member: { ...member } }),
  };
}
