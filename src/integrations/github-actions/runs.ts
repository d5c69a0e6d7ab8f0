// Reads runs, jobs and refs from the GitHub API.
import { type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { chooseRepository, type GitHub, type Repository } from "./client.ts";
import { safeLine } from "./params.ts";

export interface Run {
  readonly id: number;
  readonly attempt: number;
  /** The name of its file. */
  readonly workflow: string;
  readonly title: string;
  readonly branch: string;
  readonly sha: string;
  readonly event: string;
  /** The repository that its commit comes from, which may be a fork. */
  readonly source: string;
  /** Its conclusion once it is over, and its status until then. */
  readonly state: string;
  readonly isOver: boolean;
  /** Who started the first attempt, and who started this one. */
  readonly actor: string;
  readonly triggeringActor: string;
  readonly createdAt: number;
  readonly url: string;
}

export interface RunJob extends Pick<Run, "id" | "state" | "isOver"> {
  readonly name: string;
  readonly failedStep: { readonly name: string; readonly endedAt: number } | null;
}

function parseState(value: Json): Pick<Run, "state" | "isOver"> {
  const isOver = textAt(value, "status") === "completed";
  return { isOver, state: textAt(value, isOver ? "conclusion" : "status").replaceAll("_", " ") };
}

export const hasFailed = ({ state }: Pick<Run, "state">): boolean =>
  ["failure", "timed out", "startup failure"].includes(state);

export function parseRun(value: Json): Run {
  const actor = textAt(value, "actor", "login");
  return {
    ...parseState(value),
    id: numberAt(value, 0, "id"),
    attempt: numberAt(value, 1, "run_attempt"),
    workflow:
      textAt(value, "path")
        .replace(/(\.ya?ml)@.*/, "$1")
        .split("/")
        .at(-1) ?? "",
    title: textAt(value, "display_title"),
    branch: textAt(value, "head_branch"),
    sha: textAt(value, "head_sha"),
    event: textAt(value, "event"),
    source: textAt(value, "head_repository", "full_name"),
    actor,
    triggeringActor: textAt(value, "triggering_actor", "login") || actor,
    createdAt: Date.parse(textAt(value, "created_at")) || 0,
    url: textAt(value, "html_url"),
  };
}

export async function readRun(repo: Repository, id: number, attempt?: number): Promise<Run | Refusal> {
  const read = await repo.read(
    `/actions/runs/${id}${attempt === undefined ? "" : `/attempts/${attempt}`}`,
    `run ${id}`,
  );
  return isRefusal(read) ? read : parseRun(read);
}

export interface FoundRun {
  readonly repo: Repository;
  readonly run: Run;
}

export async function findRun(
  github: GitHub,
  args: { readonly repo: string | undefined; readonly run: number },
): Promise<FoundRun | Refusal> {
  const repo = chooseRepository(github, args.repo);
  if (isRefusal(repo)) return repo;
  const run = await readRun(repo, args.run);
  return isRefusal(run) ? run : { repo, run };
}

/** Reads one page of runs, newest first. */
export async function readRuns(
  repo: Repository,
  workflow: string | undefined,
  query: Readonly<Record<string, string>>,
): Promise<readonly Run[] | Refusal> {
  const read = await (workflow === undefined
    ? repo.read("/actions/runs", "runs", query)
    : repo.read(`/actions/workflows/${workflow}/runs`, `workflow ${workflow}`, query));
  return isRefusal(read) ? read : listAt(read, "workflow_runs").map(parseRun);
}

export async function readJobs({ repo, run }: FoundRun): Promise<readonly RunJob[] | Refusal> {
  const jobs = await repo.list(`/actions/runs/${run.id}/attempts/${run.attempt}/jobs`, "jobs");
  if (isRefusal(jobs)) return jobs;
  return jobs.map((job) => {
    const step = listAt(job, "steps").find((entry) => hasFailed(parseState(entry)));
    const failedStep =
      step === undefined
        ? null
        : { name: safeLine(textAt(step, "name")), endedAt: Date.parse(textAt(step, "completed_at")) };
    return { ...parseState(job), id: numberAt(job, 0, "id"), name: safeLine(textAt(job, "name")), failedStep };
  });
}

/** `ref` is fully qualified, such as `refs/heads/main`, because a tag and a branch may have the same name. */
export async function resolveCommit(repo: Repository, ref: string): Promise<string | Refusal> {
  const [, kind, ...name] = ref.split("/");
  const what = `branch or tag “${name.join("/")}”`;
  let read = await repo.read(`/git/ref/${kind}/${name.map(encodeURIComponent).join("/")}`, what);
  if (!isRefusal(read) && textAt(read, "object", "type") === "tag")
    read = await repo.read(`/git/tags/${textAt(read, "object", "sha")}`, what);
  if (isRefusal(read)) return read.code === "no-such-target" ? withWrongValue(name.join("/"), read) : read;
  if (textAt(read, "object", "type") === "commit") return textAt(read, "object", "sha");
  return refuse("bad-argument", `“${ref}” does not point to a commit.`, "Name a branch with --ref.");
}

/** The `foundBy` of every request that starts a workflow on this commit. */
export const startKey = ({ name }: Repository, sha: string): string => `workflow:${name.toLowerCase()}@${sha}`;
