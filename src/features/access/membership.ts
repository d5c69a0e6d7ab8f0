// Adds or removes a membership in an outside system, allowing for other grants of the same membership.
// A membership is stored under the other system's own names. If it were stored by role name, a configuration change
// could make the bot look in another group, and report access as ended although it still exists.

import type { RequestId } from "../../core/ids.ts";
import type { AccessTarget } from "../../core/ports/access-targets.ts";
import type { Effect } from "../../core/ports/effects.ts";
import type { HeldMembership } from "../../core/records/access.ts";
import type { MembershipTransition } from "../../core/records/membership.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { overlappingGrants } from "./overlap.ts";

/** Adding and removing a member are idempotent, so a call that surely had no effect may be sent again. */
export function membershipEffect(
  deps: Pick<Deps, "store">,
  target: AccessTarget,
  { id, change }: { readonly id: RequestId; readonly change: HeldMembership & MembershipTransition },
): Effect {
  const { member, role, before, after } = change;
  const others = () => overlappingGrants(deps, { id, membership: change });
  return {
    retry: "if-undone",
    // An ending grant may have sent its removal before this execution began. It sends none during the execution.
    isMoving: async () => (await others()).some(({ stands }) => stands === "ending"),
    async readState() {
      const now = await target.observe(member, role);
      if (isRefusal(now)) return now;
      if (now.isMember !== after) return now.isMember === before ? "undone" : "other";
      // A grant that is being created may still fail and remove the membership again.
      const other = after ? (await others()).find(({ stands }) => stands !== "being-made") : undefined;
      if (other !== undefined) return { stays: `${other.id} has given it` };
      return before === after ? "stays" : "done";
    },
    send: (deadlineMs) => (after ? target.add(member, role, deadlineMs) : target.remove(member, role, deadlineMs)),
  };
}
