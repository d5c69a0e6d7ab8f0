// Enumerates whom each voter may vote for: themselves, or a person who delegated a group to them.
// A delegation never completes a quorum that was out of reach without it.
import type { GroupName, HumanId } from "../../core/ids.ts";

export interface AssignableVoter {
  readonly human: HumanId;
  readonly groups: readonly GroupName[];
  readonly delegated?: readonly { readonly by: HumanId; readonly groups: readonly GroupName[] }[];
}

interface VotingRight {
  readonly human: HumanId;
  readonly groups: readonly GroupName[];
}

/** Maximum assignments to try. A need that only a further assignment would meet counts as not met. */
const maxAssignments = 4_096;

/**
 * Yields every assignment. One human's right fills one slot, whoever uses it. So a person and all their delegates count
 * once together, and each voter counts once.
 */
export function* voteAssignments(voters: readonly AssignableVoter[]): Generator<readonly VotingRight[]> {
  const choices = voters.map(listVotingRights);
  const assignmentCount = choices.reduce((count, rights) => Math.min(maxAssignments, count * rights.length), 1);
  for (let index = 0; index < assignmentCount; index += 1) {
    let rest = index;
    yield choices.map((rights) => {
      const right = rights[rest % rights.length];
      rest = Math.floor(rest / rights.length);
      if (right === undefined) throw new Error("everybody has a place of their own");
      return right;
    });
  }
}

/** The voter's own right comes first: most voters have no other. */
function listVotingRights({ human, groups, delegated = [] }: AssignableVoter): readonly VotingRight[] {
  const delegators = [...new Set(delegated.map(({ by }) => by))];
  const others = delegators.map((by) => ({
    human: by,
    groups: delegated.filter((d) => d.by === by).flatMap((d) => d.groups),
  }));
  return [{ human, groups }, ...others];
}
