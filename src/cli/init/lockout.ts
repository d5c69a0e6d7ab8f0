// Stops `init` before it writes a policy whose next change nobody could approve.
import { checkPolicyCanChange } from "../../approvals/simulate/who-could-act.ts";
import type { Config } from "../../core/config/config.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { UsageError } from "../args.ts";
import { Cancelled, type Questions } from "./questions.ts";
import type { Workspace } from "./slack.ts";

export async function confirmApprovable(
  questions: Questions,
  config: Config,
  { userGroups }: Workspace,
  isAllowed: boolean,
): Promise<void> {
  const inSlack = (name: string | null): readonly string[] =>
    userGroups.find(({ id, handle }) => name === id || name?.replace(/^@/, "") === handle)?.members ?? [];
  const members = new Map(
    config.policy.groups.map((one) => [one.name, [...one.members, ...inSlack(one.slackUserGroup)]]),
  );
  const problem = checkPolicyCanChange(config, members, systemClock.now());
  if (problem === null) return;
  const warning = `Once this policy is in force, nobody can approve a change of it. ${problem} A requester's own approval never counts.`;
  if (!questions.isInteractive && !isAllowed)
    throw new UsageError(`${warning}\nPick more approvers, or add --allow-lockout. No file was written.`);
  questions.warn(warning);
  if (!isAllowed && !(await questions.confirm("Write it anyway?", false))) throw new Cancelled();
}
