// Lists the grants, revocations and extensions that a restore has lost.
import { fullName } from "../../../core/kube/kube.ts";
import type { Grant } from "../../../core/records/access.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import { readGrantIds, readOpenGrants } from "../../../store/backup/open-records.ts";
import type { Comparison } from "./comparison.ts";

export async function lostGrants({ replaced, present, now }: Comparison): Promise<readonly string[]> {
  const known = await readGrantIds(present);
  const active = (await readOpenGrants(present)).filter(({ state }) => state === "active");
  return (await readOpenGrants(replaced)).flatMap((grant) => {
    const { id, role, where, beneficiary } = grant;
    const loss = known.has(id)
      ? formatLostStep(
          grant,
          active.find((kept) => kept.id === id),
          now,
        )
      : formatUnknown(grant, now);
    return loss === null ? [] : [`${id}: ${role} in ${where} for ${beneficiary.name}. ${loss}`];
  });
}

function formatUnknown({ state, notBefore, endsAt, membership, objects }: Grant, now: number): string {
  if (state === "planned" && notBefore !== null && notBefore > now)
    return `It will not begin at ${plainTime(notBefore)}. Request it again.`;
  const when = state === "active" && endsAt !== null && endsAt > now ? `By ${plainTime(endsAt)}` : "If it still exists";
  const step =
    membership === undefined
      ? `delete ${objects.toReversed().map(fullName).join(", ")}. A reaper, if you run one, does that when its time is over`
      : `remove ${membership.member.name} from ${membership.role} in ${membership.target}`;
  return `The bot no longer knows it. ${when}, ${step}.`;
}

/** `kept` is the grant in the restored store, if it is active there. The bot ends any other that may have begun. */
function formatLostStep({ id, state, endsAt }: Grant, kept: Grant | undefined, now: number): string | null {
  if (state === "ending")
    return kept === undefined ? null : `It was being ended, and counts as active again. Type: \`/ops revoke ${id}\``;
  if (endsAt === null || endsAt <= Math.max(now, kept?.endsAt ?? 0)) return null;
  const end = typeof kept?.endsAt === "number" ? `at ${plainTime(kept.endsAt)}` : "early";
  return `It was to last until ${plainTime(endsAt)}, but the bot ends it ${end}. Request the rest again.`;
}
