// A fake of GitHub's REST API for one repository, after docs.github.com/rest, for the demo and the tests.
import { at, type Json, mapAt, textAt } from "../../../src/core/json/json.ts";
import { hourMs } from "../../../src/core/time/duration.ts";
import type { Settings } from "../../../src/integrations/github-actions/settings.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";
import {
  jobsJson,
  pageOfRun,
  runJson,
  type SampleRepository,
  type SampleRun,
  sampleFiles,
  sampleRepository,
  statusOf,
} from "./sample.ts";

export const sampleAppId = 42;
const bot = "countersign[bot]";
const ok = (body: unknown): FakeSystemAnswer => ({ status: 200, body });
const no = (status: number, message: string): FakeSystemAnswer => ({ status, body: { message } });
const notFound = no(404, "Not Found");

export function fakeGithubActions(): FakeSystem<Settings> & { readonly repo: SampleRepository } {
  const repo = sampleRepository();
  const protects = { environments: ["production"], pollEveryMs: 60_000, adoptWithinMs: hourMs };
  return {
    repo,
    settings: { repositories: ["acme/shop"], people: {}, protects },
    answer: (call) => answer(repo, call),
  };
}

function answer(repo: SampleRepository, call: FakeSystemCall): FakeSystemAnswer {
  const logged = repo.runs.find(({ id }) => call.path === `/logs/${id}`);
  if (logged !== undefined)
    return {
      status: 200,
      text: repo.log.map((one) => `${logged.createdAt.replace("Z", ".1234567Z")} ${one}\n`).join(""),
    };
  if (call.headers["user-agent"] === undefined) return no(403, "Please make sure your request has a User-Agent header");
  const path = /^\/repos\/acme\/shop(\/.*|)$/.exec(call.path)?.[1];
  if (path === undefined) return notFound;
  const [, id, rest = ""] = /^\/actions\/runs\/(\d+)\/?(.*)$/.exec(path) ?? [];
  if (id === undefined) return (call.method === "GET" ? read : dispatch)(repo, { ...call, path });
  const run = repo.runs.find((one) => `${one.id}` === id);
  return run === undefined
    ? notFound
    : (call.method === "GET" ? readRun : changeRun)(repo, run, { ...call, path: rest });
}

function page<T>(all: readonly T[], query: URLSearchParams): readonly T[] {
  const size = Math.min(Number(query.get("per_page") ?? 30), 100);
  return all.slice((Number(query.get("page") ?? 1) - 1) * size).slice(0, size);
}

function read(repo: SampleRepository, { path, query }: FakeSystemCall): FakeSystemAnswer {
  const fits = (values: Record<string, string>) =>
    Object.entries(values).every(([key, value]) => (query.get(key) ?? value) === value);
  const routes: readonly (readonly [RegExp, (first: string, second: string) => FakeSystemAnswer])[] = [
    [/^$/, () => ok({ default_branch: "main" })],
    [/^\/git\/ref\/heads\/main$/, () => ok({ object: { type: "commit", sha: repo.head() } })],
    [/^\/git\/ref\/tags\/v1\.4\.1$/, () => ok({ object: { type: "tag", sha: "a".repeat(40) } })],
    [/^\/git\/tags\/a{40}$/, () => ok({ object: { type: "commit", sha: repo.commits[0]?.sha } })],
    [
      /^\/contents\/\.github\/workflows\/(ci\.yml|deploy\.yml)$/,
      (file) => ok({ encoding: "base64", content: btoa(sampleFiles[file] ?? "") }),
    ],
    [/^\/environments$/, () => ok({ environments: page([{ name: "staging" }, { name: "production" }], query) })],
    [
      /^\/environments\/(staging|production)\/deployment_protection_rules$/,
      (name) =>
        ok({
          custom_deployment_protection_rules: name === "staging" ? [] : [{ enabled: true, app: { id: sampleAppId } }],
        }),
    ],
    [
      /^\/actions\/workflows$/,
      () =>
        ok({ workflows: page(Object.keys(sampleFiles), query).map((file) => ({ path: `.github/workflows/${file}` })) }),
    ],
    [
      /^\/actions(?:\/workflows\/(ci\.yml|deploy\.yml))?\/runs$/,
      (file) => {
        const runs = repo.runs.filter(
          ({ workflow, state, sha, event }) =>
            (file || workflow) === workflow && fits({ status: state, head_sha: sha, event, branch: "main" }),
        );
        return ok({
          total_count: runs.length,
          workflow_runs: page(runs.slice(0, 1_000), query).map((run) => runJson(run)),
        });
      },
    ],
    [
      /^\/actions\/jobs\/(\d+)\d\/logs$/,
      (run) => ({ status: 302, headers: { location: `${repo.logHost}/logs/${run}?sig=one-minute` } }),
    ],
    [
      /^\/deployments$/,
      () =>
        ok(
          page(
            repo.deployments
              .map(({ id, environment, run }) => ({ id, environment, sha: run.sha, created_at: run.createdAt }))
              .filter(({ environment, sha }) => fits({ environment, sha })),
            query,
          ),
        ),
    ],
    [
      /^\/deployments\/(\d+)\/statuses$/,
      (id) =>
        ok(
          repo.deployments
            .filter((one) => `${one.id}` === id)
            .map(({ state, run }) => ({ state, log_url: `${pageOfRun(run.id)}/job/${run.id}2` })),
        ),
    ],
    [/^\/compare\/(\w+)\.\.\.(\w+)$/, (base, head) => compare(repo, base, head)],
  ];
  for (const [pattern, answered] of routes) {
    const found = pattern.exec(path);
    if (found !== null) return answered(found[1] ?? "", found[2] ?? "");
  }
  return notFound;
}

function compare({ commits }: SampleRepository, base: string, head: string): FakeSystemAnswer {
  const [from = -1, to = -1] = [base, head].map((sha) => commits.findIndex((one) => one.sha === sha));
  if (from === -1 || to === -1) return notFound;
  return ok({
    ahead_by: Math.max(to - from, 0),
    behind_by: Math.max(from - to, 0),
    commits: commits.slice(from + 1, to + 1).slice(-250),
    html_url: `https://github.example/acme/shop/compare/${base}...${head}`,
  });
}

const waitingOf = ({ deployments }: SampleRepository, run: SampleRun) =>
  deployments.filter((one) => one.run === run && one.state === "waiting");

function readRun(repo: SampleRepository, run: SampleRun, { path, query }: FakeSystemCall): FakeSystemAnswer {
  if (path === "") return ok(runJson(run));
  if (path === "pending_deployments")
    return ok(waitingOf(repo, run).map(({ environment: name }) => ({ environment: { name } })));
  const [, attempt, jobs] = /^attempts\/(\d+)(\/jobs)?$/.exec(path) ?? [];
  if (attempt === undefined || Number(attempt) > run.earlier.length + 1) return notFound;
  if (jobs !== undefined) return ok({ jobs: page(jobsJson(run, Number(attempt)), query) });
  run.readsLeft -= 1;
  if (run.state === "in_progress" && run.readsLeft <= 0) run.state = "success";
  return ok(runJson(run, Number(attempt)));
}

function changeRun(repo: SampleRepository, run: SampleRun, { path, body }: FakeSystemCall): FakeSystemAnswer {
  const isOver = statusOf(run.state).status === "completed";
  if (path === "cancel") {
    if (isOver) return no(409, "Cannot cancel a workflow run that is completed.");
    for (const one of waitingOf(repo, run)) one.state = "error";
    run.state = "cancelled";
    return { status: 202, body: {} };
  }
  if (path === "rerun" || path === "rerun-failed-jobs") {
    if (!isOver) return no(403, "This workflow is already running");
    run.earlier.push(run.state);
    Object.assign(run, { state: "in_progress", triggeringActor: bot, readsLeft: repo.readsPerRun });
    return { status: 201, body: {} };
  }
  return path === "deployment_protection_rule" ? review(repo, run, body as Json) : notFound;
}

function review(repo: SampleRepository, run: SampleRun, body: Json): FakeSystemAnswer {
  const state = textAt(body, "state");
  if (!["approved", "rejected"].includes(state) || textAt(body, "comment").length > 1_024)
    return no(422, "Validation Failed");
  const waiting = waitingOf(repo, run).filter(({ environment }) => environment === at(body, "environment_name"));
  if (waiting.length === 0) return no(422, "No pending deployment requests to approve or reject");
  for (const one of [run, ...waiting]) one.state = state === "approved" ? "in_progress" : "failure";
  run.readsLeft = repo.readsPerRun;
  return { status: 204 };
}

function dispatch(repo: SampleRepository, call: FakeSystemCall): FakeSystemAnswer {
  const body = call.body as Json;
  const workflow = /^\/actions\/workflows\/(.+\.yml)\/dispatches$/.exec(call.path)?.[1] ?? "";
  const file = sampleFiles[workflow];
  if (file === undefined) return notFound;
  const ref = textAt(body, "ref").replace(/^refs\/(heads|tags)\//, "");
  const sha = ref === "main" ? repo.head() : ref === "v1.4.1" ? repo.commits[0]?.sha : undefined;
  if (sha === undefined) return no(422, `No ref found for: ${ref}`);
  const names = Object.keys(mapAt(body, "inputs"));
  if (names.length > 25 || names.some((name) => !file.includes(` ${name}: {`)))
    return no(422, "Unexpected inputs provided");
  const missing = [...file.matchAll(/(\w+): \{.*required: true/g)].find(([, name = ""]) => !names.includes(name));
  if (missing !== undefined) return no(422, `Required input '${missing[1]}' not provided`);
  const title = file.startsWith("run-name") ? `Deploy ${textAt(body, "inputs", "countersign_request")}` : workflow;
  const { id } = repo.start({
    workflow,
    sha,
    title,
    event: "workflow_dispatch",
    actor: bot,
    readsLeft: repo.readsPerRun,
  });
  return at(body, "return_run_details") === true
    ? ok({ workflow_run_id: id, html_url: pageOfRun(id) })
    : { status: 204 };
}
