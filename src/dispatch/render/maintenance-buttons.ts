// The buttons on the card of maintenance in a database, from its start on.

import type { Part } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";

export function maintenanceButtons(request: Request, value: string): readonly Part[] {
  if (request.state === "executing")
    return [{ kind: "buttons", buttons: [{ action: "cancel-request", label: "Stop", value }] }];
  return stepOfferButtons(request);
}

export function stepOfferButtons(request: Request): readonly Part[] {
  const offer = request.execution?.steps[0]?.offer;
  if (offer === undefined) return [];
  return [{ kind: "buttons", buttons: [{ action: "run-command", label: offer.label, value: offer.command }] }];
}
