// Checks whether a person may end a grant: its holder, its requester, an approver or an access admin.

import { isHuman, type Person } from "../../../core/person.ts";
import type { AccessConfig, Grant } from "../../../core/records/access.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

export interface GrantEndActor {
  readonly person: Person;
  /** Whether the person may approve such grants. */
  readonly isApprover: boolean;
}

/** Returns null if the person may end the grant. Only the holder can mark it as done. */
export function checkMayEndGrant(
  grant: Grant,
  how: "revoked" | "done",
  { person, isApprover }: GrantEndActor,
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
    `You can't end ${grant.id}: only ${formatHolders(grant)}, its approvers and access admins can.`,
    `Ask ${formatHolders(grant)} to type \`/ops revoke ${grant.id}\``,
  );
}

function formatHolders({ beneficiary, requester }: Grant): string {
  return beneficiary.name === requester.name ? beneficiary.name : `${beneficiary.name} or ${requester.name}`;
}
