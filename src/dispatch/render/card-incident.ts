// Renders the lines about a request's incident on its card and in the vote form.

import type { Piece } from "../../core/messages/message.ts";
import { findRunbookChange } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { visible } from "../../core/text/visible.ts";

export function incidentParts(request: Request): readonly Piece[] {
  const { powers } = request;
  const lines = [powers?.says, formatEnd(request)].filter((line) => line !== undefined);
  return lines.map((line) => ({ kind: "text", icon: "info", text: [visible(line)] }));
}

function formatEnd({ endsWith, incident, plan }: Request): string | undefined {
  if (endsWith !== undefined) return `It ends early if ${endsWith} is resolved.`;
  const procedure = findRunbookChange(plan);
  if (incident === undefined || procedure?.repeat !== null) return undefined;
  return procedure.steps.some(({ asks }) => asks?.verb === "silence" || asks?.verb === "grant")
    ? `Silences and grants that it makes during ${incident} end when that is resolved.`
    : undefined;
}
