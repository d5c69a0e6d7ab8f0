// The stage "admit": whether this person may send this verb in this channel, before any cluster is asked.

import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { buildCommandContext } from "../command-context.ts";
import { checkEverAllowed } from "../decide/ever-allowed.ts";
import { explainDeniedUndo } from "../decide/undo-by-id.ts";
import type { CommandDeps } from "../handling.ts";
import { withNamesInFreeText } from "../mention-names.ts";
import { findHidden } from "../privacy/commands.ts";
import { privateRefusal } from "../privacy/messages.ts";
import { refusal } from "../refused.ts";
import { type Answered, answered, findOtherReading, refuseSent, type SentCommand } from "./stage.ts";

export interface Admitted {
  readonly kind: "admitted";
  /** From here on its free text is as it was typed, with names for mentions. */
  readonly sent: SentCommand;
  readonly channelName: string;
  readonly commandContext: CommandContext;
  /** Set if the command names something of a private incident that the person is not in: the sentence that says so. */
  readonly hidden: string | null;
}

export async function admit(commandDeps: CommandDeps, sent: SentCommand): Promise<Admitted | Answered> {
  const { deps } = commandDeps;
  const { input, parsed, person } = sent;

  const channel = await deps.people.channel(input.origin.channelId);
  if (isRefusal(channel)) return answered(await refuseSent(commandDeps, sent, channel));

  const neverAllowed = checkVerb(deps, sent);
  if (neverAllowed !== null) {
    const meant = await findOtherReading(commandDeps, sent, neverAllowed.code);
    return answered(meant ?? (await refuseSent(commandDeps, sent, await explainDeniedUndo(deps, sent, neverAllowed))));
  }

  const badReason = await deps.language.checkReason(deps, parsed, { input, person });
  if (badReason !== null) return answered(refusal(badReason));

  if (deps.language.wouldBeMisread(parsed, input)) {
    const meant = await findOtherReading(commandDeps, sent, null);
    if (meant !== null) return answered(meant);
  }

  const commandContext = await buildCommandContext(deps, input, { parsed, person, channel });
  if (isRefusal(commandContext)) return answered(await refuseSent(commandDeps, sent, commandContext));

  // A verb that stops something skips only this check. A change is refused, because its card would name the incident.
  const hidden = await findHidden(deps, parsed, commandContext);
  const onlyStops = parsed.action.kind === "own" && parsed.action.stops;
  if (hidden !== null && !onlyStops) return answered(await refuseSent(commandDeps, sent, privateRefusal(hidden)));

  const asTyped = await withNamesInFreeText(deps.people, deps.language.withTextAsTyped(parsed, input), input.text);
  const { mentions } = asTyped;
  return {
    kind: "admitted",
    sent: { ...sent, parsed: asTyped },
    channelName: channel.name,
    commandContext: { ...commandContext, ...(mentions && { mentions }) },
    hidden,
  };
}

function checkVerb(deps: CommandDeps["deps"], { parsed: { action, typed }, person }: SentCommand): Refusal | null {
  const other = deps.verbs.get(action.mayBecome?.(typed) ?? "");
  if (other !== undefined && checkEverAllowed(deps, other, person) === null) return null;
  return checkEverAllowed(deps, action, person);
}
