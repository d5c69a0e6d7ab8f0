// Describes the grant of a recorded role for the policy, the digest and the audit log.

import type { RecordedAccess } from "../../core/records/recorded-access.ts";
import { visible } from "../../core/text/visible.ts";
import type { EffectView } from "../change-view.ts";

export function recordedAccessName({ decidedAs, role, user }: RecordedAccess): string {
  return visible(`recorded shells in ${decidedAs.cluster}:${decidedAs.namespace}/ for ${user} (${role})`);
}

/** `general` is the view of any effect inside a cluster. */
export function recordedAccessView(access: RecordedAccess, general: EffectView): EffectView {
  const name = recordedAccessName(access);
  const operation = access.isExtension ? "update" : "create";
  return {
    ...general,
    name,
    exactName: name,
    recorded: name,
    lock: name,
    typed: access.role,
    reached: "The cluster lets the bot open these shells. Nothing was written to it",
    lines: () => [`user: ${visible(access.user)}`],
    places: (where) => general.places(where).map((place) => ({ ...place, operation })),
  };
}
