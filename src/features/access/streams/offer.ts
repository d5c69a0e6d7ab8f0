// Fills in a grant where the answer to a kubectl line only points to `help grant`. It requests nothing.

import type { CommandInput } from "../../../core/ports/surface.ts";
import { isRefusal, type Refusal, withDetail } from "../../../core/refusal.ts";
import { findCommands } from "../../../core/verbs/command-text.ts";
import { findDefaultScope } from "../../../dispatch/api/arguments.ts";
import { buildCommandContext } from "../../../dispatch/api/commands.ts";
import { checkEverAllowed } from "../../../dispatch/api/policy.ts";
import { mayShow } from "../../../dispatch/api/reads.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { parse } from "../../../language/parse/parse.ts";
import { plainText } from "../../../language/parse/tokens.ts";
import { readStreamLine, type StreamLine } from "../model/stream-line.ts";
import { fillInGrant, type Offer } from "./fill-in.ts";
import { locateLine } from "./locate.ts";

const help = "help grant";
/** The sentence that the filled-in offer replaces. */
const generalAdvice = /\s*To use kubectl yourself[^`]*`\/ops (?:help )?grant`\.?/;

export function offerGrant(commandDeps: CommandDeps, input: CommandInput, refusal: Refusal): Promise<Refusal> | null {
  const offered = [...(refusal.choices ?? []).map(({ command }) => command), ...findCommands(refusal.hint)];
  const wish = offered.includes(help) ? readWish(input.text) : null;
  return wish && findOffer(commandDeps, input, wish).then((offer) => withOffer(refusal, offer));
}

interface Wish {
  readonly line: StreamLine;
  readonly reason: string | null;
}

function readWish(slackText: string): Wish | null {
  const text = plainText(slackText.replaceAll(/\\\r?\n/g, " ")).replace(/ [—–―] /, " -- ");
  const [because = "", reason = null] = / because (.+?)(?= -- |$)/i.exec(text) ?? [];
  const line = readStreamLine(text.replace(because, ""));
  if (line !== null) return { line, reason };
  // The word was in quotes.
  const whole = readStreamLine(text);
  return whole && { line: whole, reason: null };
}

async function findOffer(commandDeps: CommandDeps, input: CommandInput, wish: Wish): Promise<Offer | Refusal> {
  const { deps } = commandDeps;
  const { origin } = input;
  const person = await deps.people.person(origin.account.userId);
  if (isRefusal(person)) return person;
  const channel = await deps.people.channel(origin.channelId);
  if (isRefusal(channel)) return channel;
  const parsed = parse("grant", deps.verbs);
  if (isRefusal(parsed)) return parsed;
  const commandContext =
    checkEverAllowed(deps, parsed.action, person) ??
    (await buildCommandContext(deps, input, { parsed, person, channel }));
  if (isRefusal(commandContext)) return commandContext;
  const service = commandContext.incident?.service ?? null;
  const scope = await findDefaultScope(deps, origin, { channelName: channel.name, service });
  const located = await locateLine(deps.clusters.as({ kind: "person", person, role: null }), wish.line, {
    ...scope,
    mayShow: (target) => mayShow(deps, person, target),
  });
  if (isRefusal(located)) return located;
  return fillInGrant(commandDeps.portsFor(person, parsed.action), located, { ...commandContext, reason: wish.reason });
}

function withOffer(refusal: Refusal, offer: Offer | Refusal): Refusal {
  if (isRefusal(offer))
    return { ...refusal, hint: `${refusal.hint}\nNo grant is offered. ${offer.message} ${offer.hint}`.trim() };
  const offered = {
    ...refusal,
    message: refusal.message.replace(generalAdvice, ""),
    hint: `${refusal.hint.replace(generalAdvice, "")}\n${offer.hint}`.trim(),
    choices: [...offer.choices, ...(refusal.choices ?? []).filter(({ command }) => command !== help)],
  };
  return offer.excerpt === undefined ? offered : withDetail({ kind: "excerpt", text: offer.excerpt }, offered);
}
