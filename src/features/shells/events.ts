// Builds the audit events of a shell up to its start.

import type { JsonObject } from "../../core/json/json.ts";
import type { Person } from "../../core/person.ts";
import type { AuditEvent } from "../../core/records/audit.ts";
import type { Shell } from "../../core/records/shell.ts";
import type { Refusal } from "../../core/refusal.ts";
import { formatShellWords } from "../../core/verbs/shell-words.ts";
import { plainEvent } from "../../dispatch/api/audit.ts";

export function startEvent(
  code: "shell.confirmed" | "shell.opened",
  { id, grant, target, clusterUser }: Shell,
  { actor, more }: { readonly actor: Person; readonly more?: JsonObject },
): AuditEvent {
  const details = { shell: id, ...target, command: formatShellWords(target.command), user: clusterUser, ...more };
  return { ...plainEvent(code, { actor, details }), request: grant };
}

/** The line itself is left out, because it may have been refused for a credential. */
export function refusedEvent(actor: Person, { code, message }: Refusal): AuditEvent {
  const details = { command: "exec -it", refusal: code, says: message, userId: actor.account.userId };
  return plainEvent("request.refused", { actor, outcome: "refused", details });
}
