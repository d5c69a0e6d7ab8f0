// `workflow deploy`: requests approval for a deployment that waits in GitHub.

import { deploymentName } from "../../core/ports/pipelines.ts";
import { effectChanges } from "../../core/records/plan.ts";
import { isRefusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { word } from "../../core/verbs/params.ts";
import { isSameName } from "./client.ts";
import { listUndeployedCommits } from "./commits.ts";
import { draftRunChange } from "./on-run.ts";
import { repoParam, runParam, safeLine, shortSha, showCommand } from "./params.ts";
import { findRun } from "./runs.ts";
import { system } from "./system.ts";
import { findUserId, listWaitingDeployments } from "./waiting.ts";

export const deploy = system.change({
  name: "workflow deploy",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Request approval for a deployment that waits in GitHub",
  examples: ["workflow deploy 104 production"],
  params: {
    run: runParam,
    environment: word({ usage: "ENVIRONMENT", summary: "the GitHub environment that it waits for" }),
    repo: repoParam,
  },
  async observe(github, args, { approved = [] }) {
    if (!github.protects?.environments.some((name) => isSameName(name, args.environment)))
      return withWrongValue(args.environment, {
        ...refuse(
          "no-such-target",
          `The bot does not protect the environment “${args.environment}”.`,
          "The bot's admin can add it to “protects” of github-actions.",
        ),
        byOthers: true,
      });
    const found = await findRun(github, args);
    if (isRefusal(found)) return found;
    const waiting = await listWaitingDeployments(found);
    if (isRefusal(waiting)) return waiting;
    const deployment = waiting.find(({ environment }) => isSameName(environment, args.environment));
    // Somebody else may have triggered a later attempt, so that one gets a request of its own.
    if (deployment === undefined || effectChanges(approved).some(({ foundBy }) => foundBy !== deployment.key))
      return refuse(
        "already-so",
        `This deployment of run ${args.run} to ${args.environment} is not waiting.`,
        `Its jobs: \`/ops ${showCommand(found.repo.name, args.run)}\``,
      );
    const since = await listUndeployedCommits(found, deployment.environment);
    return isRefusal(since) ? since : { ...found, deployment, since };
  },
  decide({ repo, run, deployment, since }) {
    const { environment, triggeredBy, key } = deployment;
    const draft = draftRunChange({ repo, run }, "workflow deploy", { environment });
    const logins = [...new Set([run.triggeringActor, run.actor])];
    const unknownLogins = logins.filter((login) => findUserId(repo.github, login) === null && !login.endsWith("[bot]"));
    return {
      ...draft,
      title: `Deploy ${shortSha(run.sha)} by ${deploymentName(deployment)}`,
      on: `${repo.name}/${environment}`,
      foundBy: key,
      input: { ...draft.input, environment },
      before: { "last deployment": since.sha ?? "not found" },
      notes: [
        `${logins.join(" and ")} triggered ${safeLine(run.workflow)} on ${safeLine(run.branch)} in GitHub (${run.event}).`,
        ...unknownLogins.map((login) => `The bot does not know who ${login} is. Do not approve if that is you.`),
        ...(run.source !== null && isSameName(run.source, repo.name)
          ? []
          : [`The commit comes from another repository: ${run.source ?? "a deleted one"}.`]),
        ...since.lines,
      ],
      plan: { ...draft.plan, triggeredBy },
    };
  },
});
