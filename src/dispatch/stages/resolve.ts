// The stage "resolve": finds the command's targets with the person's rights, and reads its arguments and its document.

import type { Clusters } from "../../core/ports/clusters.ts";
import type { Reply } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { mayShow } from "../decide/may-read.ts";
import { checkRequestToUndo } from "../decide/undo-by-id.ts";
import type { Deps } from "../deps.ts";
import type { CommandDeps, ResolvedCommand } from "../handling.ts";
import { firstResult } from "../hooks.ts";
import { offerIfGuess } from "../inexact-text.ts";
import { offerIfLate } from "../late-command.ts";
import { invokeAboutVerb } from "../planned-question.ts";
import { offerIfPrefaced } from "../prefaced-command.ts";
import { readDocument } from "../read-document.ts";
import { refusal } from "../refused.ts";
import { findDefaultScope } from "../resolve/default-scope.ts";
import type { Invoked } from "../resolve/invoke-again.ts";
import type { Parsed } from "../resolve/parsed.ts";
import { refusePipe } from "../resolve/refuse-pipe.ts";
import { settleArguments } from "../resolve/settle.ts";
import type { DefaultScope } from "../resolve/target-query.ts";
import type { Admitted } from "./admit.ts";
import { type Answered, answered, findOtherReading, refuseSent, rereadOrRefuse, type SentCommand } from "./stage.ts";

export interface Resolved {
  readonly kind: "resolved";
  readonly command: ResolvedCommand;
  /** The command without its document. A form starts from this. */
  readonly asSent: SentCommand & { readonly context: DefaultScope };
}

export async function resolveCommand(commandDeps: CommandDeps, admitted: Admitted): Promise<Resolved | Answered> {
  const { deps } = commandDeps;
  const { sent, commandContext } = admitted;
  const { input, person } = sent;
  const context = await findScope(deps, admitted);
  const asSent = { ...sent, context };

  const withDocument = await readDocument(commandDeps, sent.parsed, { input, context, person });
  if (withDocument.kind !== "parsed") return answered(withDocument);
  const { parsed } = withDocument;

  const ports = commandDeps.portsFor(person, parsed.action);
  const settled = settleArguments(parsed, commandContext);
  if (isRefusal(settled)) return answered(await rereadOrRefuse(commandDeps, sent, settled));

  const invoked = await invoke(deps, ports.clusters, { parsed: settled, context });
  if (isRefusal(invoked)) return answered(await answerUnresolved(commandDeps, asSent, invoked));

  const held = await holdBack(deps, sent);
  if (held !== null) return answered(held);

  const otherReading = (code: Refusal["code"]): Promise<Reply | null> => findOtherReading(commandDeps, sent, code);
  const command = { input, person, ports, parsed, invoked, commandContext, context, otherReading };
  return { kind: "resolved", command, asSent };
}

/** Where a name without a cluster or a namespace is looked for. */
async function findScope(deps: Deps, { sent, channelName, commandContext }: Admitted): Promise<DefaultScope> {
  const service = commandContext.incident?.service ?? null;
  const scope = await findDefaultScope(deps, sent.input.origin, { channelName, service });
  return { ...scope, mayShow: (target) => mayShow(deps, sent.person, target) };
}

function invoke(
  deps: Deps,
  clusters: Clusters,
  query: { readonly parsed: Parsed; readonly context: DefaultScope },
): Promise<Invoked | Refusal> {
  if (query.parsed.action.asksAboutVerb === true) return invokeAboutVerb(deps, clusters, query);
  return deps.language.invoke(clusters, query.parsed, query.context);
}

async function answerUnresolved(commandDeps: CommandDeps, asSent: Resolved["asSent"], why: Refusal): Promise<Reply> {
  const noRequest = why.code.startsWith("no-such-") ? await checkRequestToUndo(commandDeps.deps, asSent) : null;
  if (noRequest !== null) return refuseSent(commandDeps, asSent, noRequest);

  const meant = await findOtherReading(commandDeps, asSent, why.code);
  if (meant !== null) return meant;

  const forms = firstResult(commandDeps.deps, (feature) => feature.forms);
  const form = await forms?.askForMissing(commandDeps, asSent, why);
  return form ?? refuseSent(commandDeps, asSent, why);
}

/** Answers a valid command that must not run as it came: before a pipe, by a guess, after other words, or too late. */
async function holdBack(deps: Deps, { input, parsed }: SentCommand): Promise<Reply | null> {
  if (input.isFiltered && parsed.action.kind !== "read") return refusal(refusePipe(parsed.action));
  return (
    offerIfGuess(input, parsed) ?? (await offerIfPrefaced(deps, input, parsed)) ?? offerIfLate(deps, input, parsed)
  );
}
