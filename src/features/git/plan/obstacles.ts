// Puts the Git host's rules into a commit's plan: on its card, or as a refusal. They are outside the digest.

import { sentence } from "../../../changes/render/request.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { CommitPreview, GitRepository, Obstacle } from "../../../core/ports/git.ts";
import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import { type CommitChange, findCommit } from "../../../core/records/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { visible } from "../../../core/text/visible.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { composeCommitText, nameBranch } from "../run/message.ts";

interface Input extends Pick<OwnerInput, "invocation" | "commandContext"> {
  readonly repository: GitRepository;
  /** The cluster changes only through the commit. */
  readonly isNeededInCluster: boolean;
}

/** A request that was approved is never refused here: the rules are checked again when they apply. */
export async function withObstacles(planned: DryRunDraft, input: Input): Promise<DryRunDraft | Refusal> {
  const { repository, commandContext, isNeededInCluster } = input;
  const { draft } = planned;
  const change = findCommit(planned.changes);
  if (change === undefined) return planned;
  const read = await repository.obstacles(change.branch, previewCommit(draft.title, change, input));
  const obstacles: readonly Obstacle[] = isRefusal(read)
    ? [{ kind: "unknown", message: "the bot can't read the branch's rules", hint: read.message }]
    : read;
  const ofKind = (wanted: Obstacle["kind"]) => obstacles.filter(({ kind }) => kind === wanted);
  const where = `${change.branch} of ${change.repository}`;
  if (ofKind("blocked").length > 0 && commandContext.approved === undefined) {
    const hints = new Set(ofKind("blocked").map(({ hint }) => hint));
    return refuse(
      "target-refuses",
      `The bot can't change ${where}: ${formatClauses(ofKind("blocked"))}.`,
      [...hints].join(" "),
    );
  }
  const lines = obstacles.map(({ message, hint }) => visible(`${sentence(message)} ${hint}`));
  const needsPerson = ofKind("person").length > 0;
  if (needsPerson)
    lines.push(
      `The pull request is closed unless it is merged within ${formatDuration(repository.settings.mergeWithinMs)}.`,
    );
  const isUrgent = draft.restores !== undefined && isNeededInCluster;
  if (isUrgent && ofKind("queue").length + ofKind("unknown").length > 0)
    lines.push("If the rollback can't wait for that, repeat it with --now.");
  const marked =
    isUrgent && needsPerson ? { ...change, waitsForPerson: `${where}: ${formatClauses(ofKind("person"))}` } : change;
  const mark = <T>(changes: readonly T[]) => changes.map((other) => (other === change ? marked : other));
  return {
    changes: mark(planned.changes),
    draft: { ...draft, changes: mark(draft.changes), highlights: [...(draft.highlights ?? []), ...lines] },
  };
}

const formatClauses = (obstacles: readonly Obstacle[]): string =>
  visible(obstacles.map(({ message }) => message).join("; "));

/** The approvers are not known yet, and a dry run has no id. */
function previewCommit(
  title: string,
  change: CommitChange,
  { repository, invocation, commandContext }: Input,
): CommitPreview {
  const { requestId = "r-0000000" as RequestId, reason = null, incident } = commandContext;
  const naming = {
    id: requestId,
    verb: invocation?.verb ?? "",
    target: change.objects[0]?.object,
    change: change.objects[0],
    isPrivate: incident?.isPrivate === true,
  };
  const people = ["Requested-by: somebody", "Approved-by: somebody"];
  return {
    ownBranch: nameBranch(repository.settings, naming),
    message: composeCommitText(repository.settings, naming, { title, reason, people }).message,
    paths: change.files.map(({ path }) => path),
  };
}
