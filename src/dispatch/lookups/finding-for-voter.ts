// Gives one voter the finding behind a request: the stored one if they may read it, or what their own diagnosis finds.

import { within } from "../../core/async/within.ts";
import { exactName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { changedObjects } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import type { StoredFinding } from "../../core/records/request-context.ts";
import { oneLine } from "../../core/text/one-line.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";
import { exactTarget } from "../parse/invoke.ts";
import type { ShownFinding } from "../render/context.ts";
import type { Diagnosed } from "./diagnoses.ts";
import { findingFor, maxFindingLength, withImpact } from "./finding.ts";
import { audienceOf } from "./readers.ts";

/** A diagnosis takes some twenty calls, and Slack lets a form be opened for three seconds after the press. */
const waitMs = 1_500;

/** Runs `diagnose` as the context's person. The likeliest cause comes first. */
export type DiagnoseAs = (commandContext: CommandContext, target: string) => Promise<readonly Diagnosed[]>;

export interface OpenedForm {
  readonly request: Request;
  readonly voter: Person;
  /** Without it, the voter gets only the stored finding. */
  readonly diagnoseAs: DiagnoseAs | undefined;
}

interface Asked extends OpenedForm {
  readonly stored: StoredFinding;
}

/** Never throws. */
export async function findingForVoter(deps: Deps, asked: Asked): Promise<ShownFinding> {
  const { stored, voter } = asked;
  const { at, isBackground, wordings } = stored;
  let known: ShownFinding = { at, isBackground, says: null, isUnknown: true };
  const look = async (): Promise<ShownFinding> => {
    const says = await findingFor(stored, audienceOf(deps, [voter]));
    if (says !== null) known = { at, isBackground, says };
    // The stored finding requires every right of the person who found it, and lacks what they could not read.
    const isWhole = says?.startsWith(wordings[0]?.says.replace(/\.$/, "") ?? "") === true && hadLogs(stored);
    return (isWhole ? null : await ownFinding(deps, asked, says)) ?? { at, isBackground, says };
  };
  return within(deps.clock, waitMs, look(), () => known).catch(() => known);
}

const hadLogs = ({ wordings }: StoredFinding): boolean =>
  wordings.some(({ needs }) => needs.some(({ access }) => access.some(({ subresource }) => subresource === "log")));

/** `readable` is the part of the stored finding that the voter may read. Only a fuller wording of the same cause replaces it. */
async function ownFinding(deps: Deps, asked: Asked, readable: string | null): Promise<ShownFinding | null> {
  const { request, stored, voter: person, diagnoseAs } = asked;
  if (diagnoseAs === undefined) return null;
  const commandContext = { person, requestedAt: deps.clock.now(), channelId: request.card.channelId };
  const all = (await Promise.all(targetsOf(asked).map((target) => diagnoseAs(commandContext, target)))).flat();
  const isStored = (text: string | null): boolean =>
    text !== null && stored.wordings.some(({ says }) => says === oneLine(text, maxFindingLength));
  const same = all.find(({ cause }) => isStored(cause.says) || isStored(cause.withoutLog));
  if (same !== undefined) return shown(same, stored.isBackground);
  if (readable !== null) return null;
  const likeliest = all.find(({ cause }) => !cause.isRisk);
  // There is no evidence that this other cause supports the requested change.
  return likeliest === undefined ? null : shown(likeliest, true);
}

/** What the finding is about and what the request changes. A kind that `diagnose` does not take gives no cause. */
function targetsOf({ request: { plan }, stored }: Asked): readonly string[] {
  const about = (stored.wordings[0]?.needs ?? []).flatMap(({ target }) => exactTarget(target) ?? []);
  const asked: ObjectRef | undefined = plan.typedObjects?.[0]?.object ?? changedObjects(plan.changes)[0];
  return [...new Set([...about.toReversed(), ...(asked === undefined ? [] : [exactName(asked)])])];
}

function shown({ cause, symptoms: [symptom], at }: Diagnosed, isBackground: true | undefined): ShownFinding {
  const impact = symptom === undefined || symptom === cause.says ? null : oneLine(symptom, maxFindingLength);
  return { at, isBackground, says: withImpact(oneLine(cause.says, maxFindingLength), impact) };
}
