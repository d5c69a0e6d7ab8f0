// The sample repository of the fake GitHub: its commits, workflow files, runs and a job's log.
import { createHash } from "node:crypto";

export const commitOf = (message: string) => ({
  sha: createHash("sha1").update(message).digest("hex"),
  commit: { message, author: { name: "Ana" } },
});

const sampleCommits = ["Release 1.4.1", "Round the tax per line", "Retry the payment provider once"];

export const sampleFiles: Readonly<Record<string, string>> = {
  "ci.yml": "on: [push, workflow_dispatch]\n",
  "deploy.yml": `run-name: Deploy \${{ inputs.countersign_request }}
on:
  workflow_dispatch:
    inputs:
      version: { description: The version to deploy, required: true }
      target: { type: environment, default: staging }
      strategy: { type: choice, options: [rolling, canary], default: rolling }
      replicas: { type: number, default: 3 }
      migrate: { type: boolean, default: false }
      countersign_request: { description: Set by Countersign }
`,
};

const sampleLog = [
  "##[group]Run npm test",
  "\u001b[32m✔\u001b[0m adds an item to the cart",
  "\u001b[31m✖\u001b[0m rounds the tax of an order",
  "  AssertionError: expected 19.99, got 20.01",
  "      at test/tax.test.ts:41",
  "##[error]Process completed with exit code 1.",
  "Post job cleanup.",
];

export interface SampleRun {
  readonly id: number;
  readonly workflow: string;
  readonly sha: string;
  readonly title: string;
  readonly event: string;
  readonly actor: string;
  readonly createdAt: string;
  triggeringActor: string;
  /** A status or a conclusion. */
  state: string;
  /** The conclusions of earlier attempts. */
  readonly earlier: string[];
  /** It succeeds by itself after so many reads. */
  readsLeft: number;
}

export function statusOf(state: string) {
  return ["queued", "in_progress", "waiting"].includes(state)
    ? { status: state, conclusion: null }
    : { status: "completed", conclusion: state };
}

export const pageOfRun = (id: number): string => `https://github.example/acme/shop/actions/runs/${id}`;

export function runJson(run: SampleRun, attempt = run.earlier.length + 1) {
  return {
    ...statusOf(run.earlier[attempt - 1] ?? run.state),
    id: run.id,
    run_attempt: attempt,
    path: `.github/workflows/${run.workflow}`,
    display_title: run.title,
    event: run.event,
    head_branch: "main",
    head_sha: run.sha,
    head_repository: { full_name: "acme/shop" },
    actor: { login: run.actor },
    triggering_actor: { login: run.triggeringActor },
    created_at: run.createdAt,
    html_url: pageOfRun(run.id),
  };
}

export function jobsJson(run: SampleRun, attempt: number) {
  const job = (index: number, name: string, state: string) => ({
    id: run.id * 10 + index,
    name,
    ...statusOf(state),
    steps: [{ name: `Run npm ${name}`, ...statusOf(state), completed_at: run.createdAt }],
  });
  return [
    job(1, "install", "success"),
    job(2, run.workflow === "ci.yml" ? "test" : "publish", run.earlier[attempt - 1] ?? run.state),
  ];
}

/** Creates the mutable state that tests change to play GitHub's part. */
export function sampleRepository() {
  const commits = sampleCommits.map(commitOf);
  const runs: SampleRun[] = [];
  const deployments: { id: number; run: SampleRun; environment: string; state: string }[] = [];
  const head = () => commits.at(-1)?.sha ?? "";
  function start(given: Partial<SampleRun>): SampleRun {
    const { actor = "ana", sha = head() } = given;
    const run: SampleRun = {
      id: 101 + runs.length,
      workflow: "deploy.yml",
      sha,
      title: commits.find((one) => one.sha === sha)?.commit.message ?? "",
      event: "push",
      actor,
      triggeringActor: actor,
      createdAt: new Date().toISOString().replace(/\.\d+/, ""),
      state: "in_progress",
      earlier: [],
      readsLeft: Number.POSITIVE_INFINITY,
      ...given,
    };
    runs.unshift(run);
    return run;
  }
  function deploy(run: SampleRun, state = "waiting", environment = "production"): SampleRun {
    deployments.unshift({ id: 501 + deployments.length, run, environment, state });
    run.state = state;
    return run;
  }
  deploy(start({ sha: commits[0]?.sha ?? "" }), "success");
  start({ workflow: "ci.yml", sha: commits[1]?.sha ?? "", state: "failure" });
  start({ workflow: "ci.yml" });
  deploy(start({}));
  return { commits, runs, deployments, head, start, deploy, log: [...sampleLog], logHost: "", readsPerRun: 3 };
}

export type SampleRepository = ReturnType<typeof sampleRepository>;
