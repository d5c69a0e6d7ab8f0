// `workflows`: lists the newest GitHub Actions runs of a repository.
import { bold, code, message, type Piece, time } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { onOff, optionalParsedWord, parsedFlag } from "../../core/verbs/params.ts";
import { chooseRepository } from "./client.ts";
import { readRef, readWorkflow, repoParam, safeLine, shortSha, showCommand, workflowUsage } from "./params.ts";
import { hasFailed, type Run, readRuns } from "./runs.ts";
import { system } from "./system.ts";

/** The most that GitHub gives in one call. */
const maxPageSize = 100;

export const workflows = system.read({
  name: "workflows",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "The newest runs in GitHub Actions",
  examples: ["workflows", "workflows ci.yml --branch main --failed"],
  params: {
    workflow: optionalParsedWord(workflowUsage, readWorkflow),
    branch: parsedFlag({ usage: "BRANCH", summary: "only runs on this branch" }, readRef),
    failed: onOff("only runs that failed"),
    repo: repoParam,
  },
  async observe(github, { workflow, branch, failed, repo: repoName }, { isFiltered }) {
    const repo = chooseRepository(github, repoName);
    if (isRefusal(repo)) return repo;
    const runs = await readRuns(repo, workflow, {
      per_page: String(isFiltered ? maxPageSize : 10),
      ...(branch && { branch }),
      ...(failed && { status: "failure" }),
    });
    return isRefusal(runs) ? runs : { name: repo.name, runs };
  },
  answer({ name, runs }, _args, server) {
    const title = runs.length === 0 ? `No such runs in ${name}.` : `The newest runs in ${name}`;
    if (runs.length === 0) return message(title, [{ kind: "text", text: [title] }]);
    const choices = runs.map(({ id, state }) => ({
      label: `${id}: ${state}`,
      command: `${showCommand(name, id)} --instance ${server.name}`,
    }));
    const answer = message(title, [
      { kind: "text", text: [bold(title)] },
      { kind: "list", rows: runs.map(runRow), toSee: "Name a workflow to see fewer." },
      { kind: "menu", label: "Show a run", choices },
    ]);
    return { ...answer, isCut: runs.length === maxPageSize };
  },
});

export function runRow(run: Run): readonly Piece[] {
  const { id, url, state } = run;
  const defaultIcon = run.isOver ? "info" : "wait";
  const name = url.startsWith("https://") ? ({ kind: "link", url, text: `Run ${id}` } as const) : `Run ${id}`;
  return [
    {
      kind: "text",
      icon: state === "success" ? "ok" : hasFailed(run) ? "stop" : defaultIcon,
      text: [bold(`${safeLine(run.workflow)}: ${state}`), ` · ${safeLine(run.title)}`],
    },
    {
      kind: "small",
      text: [
        name,
        ` on ${safeLine(run.branch)} at `,
        code(shortSha(run.sha)),
        ` by ${run.triggeringActor}, `,
        time(run.createdAt),
      ],
    },
  ];
}
