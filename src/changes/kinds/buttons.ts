// Builds the buttons that stop a running request, or offer what to do after it.

import type { Button } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";

export const cancelButton = ({ id, version }: Request, label: string): Button => ({
  action: "cancel-request",
  label,
  value: `${id}:${version}`,
});

export const stopCanaryButton = (id: string): Button => ({
  action: "run-command",
  label: "Stop and go back",
  style: "danger",
  value: `canary stop ${id}`,
});

/** The command that the first write has offered as the next step, if any. */
export function stepOfferButtons({ execution }: Request): readonly Button[] {
  const offer = execution?.steps[0]?.offer;
  return offer === undefined ? [] : [{ action: "run-command", label: offer.label, value: offer.command }];
}
