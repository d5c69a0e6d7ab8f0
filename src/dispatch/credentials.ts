// Refuses input that holds a credential, and records who sent which kind. The text itself is never recorded.

import type { Person } from "../core/person.ts";
import type { CommandInput, Origin, Reply } from "../core/ports/surface.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import { credentialKinds, credentialRefusal } from "../core/secrets/credentials.ts";
import { redact } from "../core/secrets/secrets.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import { appendAudit } from "./append-audit.ts";
import { plainEvent } from "./audit-events.ts";
import { markDelivery } from "./dedupe.ts";
import type { Deps } from "./deps.ts";
import type { Parsed } from "./parse/parsed.ts";
import { plainText } from "./parse/tokens.ts";

/** Call this before answering a command that was not understood, because that answer would quote its words. */
export function checkNoCredential({ origin, text, document }: CommandInput, parsed: Parsed | Refusal): Refusal | null {
  const refusal = credentialRefusal(origin.surface === "form" ? "form" : "command", credentialKinds(text));
  if (refusal !== null || document === null) return refusal;
  // A verb's own document gets the thorough search, which names the lines.
  const isTaken = !isRefusal(parsed) && Object.values(parsed.action.params).some(({ place }) => place === "document");
  return isTaken ? null : credentialRefusal("attachment", credentialKinds(document.text));
}

/**
 * A leaked token is a reason to stop things, so commands that stop something run without the credential. Returns null
 * if the command stays refused.
 */
export function redactIfStopping(verb: string, input: CommandInput): CommandInput | null {
  const text = escapedText(redact(plainText(input.text)));
  const stops = ["halt", "freeze", "revoke", "cancel"].includes(verb);
  return stops && credentialKinds(text).length === 0 ? { ...input, text, document: null } : null;
}

/** Records the refusal once per delivery. `command` is only the verb. */
export async function reportCredential(
  deps: Deps,
  { account: { userId }, channelId, deliveryKey }: Origin,
  { command, refusal, by }: { readonly command: string; readonly refusal: Refusal; readonly by?: Person },
): Promise<Extract<Reply, { kind: "refusal" }>> {
  const [person, incident] = await Promise.all([deps.people.person(userId), deps.store.incidents.inChannel(channelId)]);
  const privacy = incident?.isPrivate ? { incident: incident.id, isPrivate: true } : {};
  const event = plainEvent(command === "breakglass" ? "breakglass.refused" : "request.refused", {
    actor: by ?? (isRefusal(person) ? null : person),
    channel: channelId,
    outcome: "refused",
    details: { command, refusal: refusal.code, says: refusal.message, userId, ...privacy },
  });
  await deps.store.transact(async (tx) => {
    if (await markDelivery(tx, `credential:${deliveryKey}`, deps.clock))
      await appendAudit(tx, event, deps.channels.audit);
  });
  deps.nudge();
  return { kind: "refusal", refusal };
}
