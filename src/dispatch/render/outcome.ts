// Describes a request's state or outcome without repetition, for its card and for the message to its requester.

import { sentenceText } from "../../changes/render/request.ts";
import { stepParts } from "../../changes/render/steps.ts";
import { type Piece, type Text, time } from "../../core/messages/message.ts";
import { isLargePlan } from "../../core/records/large-request.ts";
import { activeVotes, type Request, type StepRecord } from "../../core/records/request.ts";
import { visible } from "../../core/text/visible.ts";

/** Example: "Ana has read-logs in data on production until 02:47." Returns null unless access was given. */
export function accessText({ state, plan: { access }, accessUntil }: Request): Text | null {
  if (state !== "done" || access === undefined) return null;
  const [who, grant] = [visible(access.beneficiary.name), `${access.role} in ${access.where}`];
  return accessUntil === undefined
    ? [`${who} was given ${grant}.`]
    : [`${who} has ${grant} until `, time(accessUntil), "."];
}

/** Example: "Denied by ben: “not now”". Returns null unless the request was denied by votes. */
export function denialText(request: Request): Text | null {
  const denials = request.state === "denied" ? activeVotes(request).filter(({ choice }) => choice === "deny") : [];
  const voters = denials.map(({ voter, reason }) =>
    visible(reason === null ? voter.name : `${voter.name}: “${reason}”`),
  );
  return voters.length === 0 ? null : [`Denied by ${voters.join(", and by ")}`];
}

/** Returns what was read back, or why it ended. "As written" is left out, because it adds nothing to "verified". */
export function outcomeText({ state, says }: Request): Text {
  const detail = state === "done" ? says.replaceAll(/\S+\/\S+ is as written\. ?/g, "").trim() : says;
  return detail === "" ? [] : sentenceText(detail);
}

/** The outcome for each object, unless all went as approved and no step has more to say. */
export function unusualStepParts(request: Request): readonly Piece[] {
  const { state, plan, execution } = request;
  const isPlain = ({ state, index, says }: StepRecord): boolean =>
    state === "written" && (plan.access !== undefined || plan.changes[index]?.kind === "object" || says === "");
  // Its outcome names what was and wasn't written, which is enough for a small release.
  if (plan.applied !== undefined && plan.changes.length > 1 && !isLargePlan(plan)) return [];
  // The commit's own steps already show this.
  if (plan.changes.length === 1 && execution?.commit?.commit !== undefined) return [];
  return state === "done" && execution?.steps.every(isPlain) === true ? [] : stepParts(request);
}
