// Who may end a grant: whoever holds it, asked for it, could have countersigned it, or is one of the admins of access.

import { isHuman, type Person } from "../../../core/person.ts";
import type { AccessConfig, Grant } from "../../../core/records/access.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

export interface Ender {
  readonly person: Person;
  /** May countersign grants like it. */
  readonly isApprover: boolean;
}

/** null when they may. To be done with it is the holder's alone to say. */
export function mayEnd(
  grant: Grant,
  how: "revoked" | "done",
  { person, isApprover }: Ender,
  access: Pick<AccessConfig, "admins">,
): Refusal | null {
  if (isHuman(person, grant.beneficiary.human)) return null;
  if (how === "done")
    return refuse(
      "not-yours",
      `${grant.id} is not your access: it belongs to ${grant.beneficiary.name}.`,
      `To end it for them: \`/ops revoke ${grant.id}\``,
    );
  if (isHuman(person, grant.requester.human) || isApprover) return null;
  if (person.groups.some((group) => access.admins.includes(group))) return null;
  return refuse(
    "not-yours",
    `You can't end ${grant.id}: only ${holders(grant)}, its approvers and access admins can.`,
    `Ask ${holders(grant)} to type \`/ops revoke ${grant.id}\``,
  );
}

function holders({ beneficiary, requester }: Grant): string {
  return beneficiary.name === requester.name ? beneficiary.name : `${beneficiary.name} or ${requester.name}`;
}
