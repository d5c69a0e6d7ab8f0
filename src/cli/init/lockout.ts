// Stops `init` before it writes a policy whose next change nobody could approve.
import { checkPolicyCanChange } from "../../approvals/simulate/who-could-act.ts";
import type { Config } from "../../core/config/config.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { UsageError } from "../args.ts";
import { Cancelled, type Questions } from "./questions.ts";
import { askPeople, type PickedPeople, type Workspace } from "./slack.ts";

/** Needs one more approver than the policy asks for, since an approver may make a request and can't approve their own. */
export async function askApprovers(
  questions: Questions,
  workspace: Workspace,
  { count, allowLockout }: { readonly count: number; readonly allowLockout: boolean },
): Promise<PickedPeople> {
  const tooFewMessage = `Pick at least ${count + 1} approvers: nobody approves their own request.`;
  for (;;) {
    const picked = await askPeople(questions, workspace, {
      flag: "approvers",
      message: `Who approves? At least ${count + 1} people.`,
    });
    if (picked.ids.length > count || allowLockout) {
      if (picked.source.slackUserGroup !== undefined)
        questions.say(
          "Whoever may edit this user group can become an approver. In Slack's settings, allow that only to admins.",
        );
      return picked;
    }
    if (!questions.isInteractive) throw new UsageError(tooFewMessage);
    questions.warn(tooFewMessage);
  }
}

export async function confirmApprovable(
  questions: Questions,
  config: Config,
  { userGroups }: Workspace,
  isAllowed: boolean,
): Promise<void> {
  const slackGroupMembers = (name: string | null): readonly string[] =>
    userGroups.find(({ id, handle }) => name === id || name?.replace(/^@/, "") === handle)?.members ?? [];
  const members = new Map(
    config.policy.groups.map((group) => [group.name, [...group.members, ...slackGroupMembers(group.slackUserGroup)]]),
  );
  const problem = checkPolicyCanChange(config, members, systemClock.now());
  if (problem === null) return;
  const warning = `Once this policy is in force, nobody can approve a change of it. ${problem} A requester's own approval never counts.`;
  if (!questions.isInteractive && !isAllowed)
    throw new UsageError(`${warning}\nPick more approvers, or add --allow-lockout. No file was written.`);
  questions.warn(warning);
  if (!isAllowed && !(await questions.confirm("Write it anyway?", false))) throw new Cancelled();
}
