// Tests the rules and rights that `init` writes for apply, delete, grant and exec.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { parseAllDocuments } from "yaml";
import { cliCommands } from "../../src/cli/commands.ts";
import { namedRisks, riskKinds } from "../../src/core/policy/risk.ts";
import { programOf } from "../released/program.ts";
import { previousRelease } from "../released/releases.ts";
import { ana, ben } from "../support/test-env.ts";
import { runCli } from "./capture.ts";
import { inCluster, onMachine, service, startInitEnv } from "./init-env.ts";

type Env = Awaited<ReturnType<typeof startInitEnv>>;
type Row = readonly [verb: string, place: string, expect: string | object, more?: object];

const approved = { approvals: { need: "1 of approvers" } };
const workload = "deployment.apps/web";

async function init(env: Env, flags: string, first: readonly string[] = ["--overwrite"]): Promise<string> {
  const { code, out, err } = await env.init([...first, ...flags.split(" ")]);
  assert.equal(code, 0, out + err);
  return out;
}

/** Also runs the cases that init wrote. */
async function assertDecisions({ path }: Env, cluster: string, rows: readonly Row[]): Promise<void> {
  const cases = rows.map(([verb, place, expect, more], index) => ({
    name: `${index}: ${verb} ${place}`,
    given: { who: { groups: "engineers" }, verb, places: [`${cluster}:${place}`], ...more },
    expect,
  }));
  writeFileSync(path("more.yaml"), JSON.stringify({ policy: "countersign.yaml", cases }));
  const { code, out, err } = await runCli(["policy", "test", path("countersign.test.yaml"), path("more.yaml")]);
  assert.equal(code, 0, out + err);
}

function rightsIn({ read }: Env, cluster: string): readonly string[] {
  return parseAllDocuments(read(`rbac-${cluster}.yaml`))
    .flatMap((document): { resources: string[]; verbs: string[] }[] => document.toJS()?.rules ?? [])
    .flatMap(({ resources, verbs }) => resources.flatMap((resource) => verbs.map((verb) => `${verb} ${resource}`)));
}

const protectedRows = (verbs: readonly string[]): readonly Row[] =>
  ["kube-system", "ops", "countersign-grants"].flatMap((namespace) =>
    verbs.map(
      (verb): Row => [verb, `${namespace}/${verb === "grant" ? "" : workload}`, { deny: "production-protected" }],
    ),
  );

test("one flag sets up apply, delete and grant", async (t) => {
  const env = await startInitEnv(t);

  await t.test("wrong answers write nothing", async () => {
    for (const [flags, message] of [
      ["--cluster-users ana=system:admin", /reserved for Kubernetes/],
      ["--cluster-users ana", /Write PERSON=USER/],
      ["--cluster-users nobody=x", /no full member called “nobody”/],
      ["--cluster-users ana=a,ana=b", /named twice/],
      ["--jobs grant", /--cluster-users is missing/],
      ["--jobs apply --cluster-users ana=a", /--cluster-users has no effect/],
      ["--jobs apply --policy read-only", /--jobs has no effect/],
    ] as const)
      assert.match((await env.init([...inCluster, ...flags.split(" ")])).err, message);
    assert.deepEqual(readdirSync(env.directory), []);
  });

  await t.test("the help names each job that --jobs takes", async () => {
    const { err } = await env.init([...inCluster, "--jobs", "nonsense"]);
    const help = cliCommands.find(({ name }) => name === "init")?.help ?? "";
    const jobsIn = (list = "") => list.split(/, | or /);
    const accepted = jobsIn(/“nonsense”\. [^:]*: ([^.]+)\./.exec(err)?.[1] ?? assert.fail(err));
    assert.deepEqual(jobsIn(/JOB is (.+? or \w+)/.exec(help)?.[1]), accepted);
  });

  const out = await init(env, "--namespace ops --cluster-users ana=alice", inCluster);

  await t.test("it names the rights, and prints only what doctor objects to", () => {
    assert.match(out, /for apply: create and patch deployments.*\n.*for delete.*\n.*for grant.*delete any RoleBinding/);
    assert.match(out, /\d+ ok, 0 warnings, 0 failed/);
    assert.doesNotMatch(out, /^ok /m);
    const rights = rightsIn(env, "production");
    for (const right of ["create services", "delete pods", "bind clusterroles"])
      assert.ok(rights.includes(right), right);
    assert.doesNotMatch(rights.join("\n"), /exec|(create|patch|delete) (roles|clusterrole)/);
  });

  await t.test("each needs approval, and none reaches the bot, kube-system or RBAC", () =>
    assertDecisions(env, "production", [
      ...["pod/a", "service/a", "configmap/a", "ingress.networking.k8s.io/a"].flatMap((object): Row[] => [
        ["apply", `shop/${object}`, approved],
        ["delete", `shop/${object}`, approved],
      ]),
      ...["shop/rolebinding.rbac.authorization.k8s.io/a", "ops/secret/a"].flatMap((place): Row[] => [
        ["apply", place, "deny"],
        ["delete", place, "deny"],
      ]),
      ["set env", `shop/${workload}`, approved],
      ["patch", `shop/${workload}`, approved],
      ["restart", `kube-system/${workload}`, approved],
      ["grant", "", { deny: "production-wide-grants" }],
      ["grant", "shop/", "deny", { who: {} }],
      ...protectedRows(["apply", "delete", "grant", "set image", "set env", "patch"]),
    ]),
  );

  await t.test("--add access adds people, and keeps the rules and rights", async () => {
    const state = () => [env.yaml("countersign.yaml").policy, env.read("rbac-production.yaml")];
    const before = state();
    await init(env, "--add access --cluster-users ben=CN=bob");
    assert.deepEqual(env.yaml("countersign.yaml").access.clusterUsers, { [ana]: "alice", [ben]: "CN=bob" });
    assert.deepEqual(state(), before);
  });

  await t.test("rules of the admin's own are left alone", async () => {
    const own = env.read("countersign.yaml").replace("name: policy-changes", "name: ours");
    writeFileSync(env.path("countersign.yaml"), own);
    assert.match((await env.init(["--add", "exec", "--overwrite"])).err, /are your own[\s\S]*free-command/);
    assert.equal(env.read("countersign.yaml"), own);
  });
});

test("an installation in staging, with Argo CD, adds the jobs later", async (t) => {
  const server = service("gitops", "cd-server", {
    selector: { "app.kubernetes.io/name": "argocd-server" },
    ports: [{ port: 80 }],
  });
  const env = await startInitEnv(t, {
    seed: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "gitops" } }, server],
  });
  const out = await init(env, "--namespace ops --environment staging --with argo-cd", inCluster);

  await t.test("doctor warns until the namespaces are protected, which takes no further right", async () => {
    assert.match(
      out,
      /^warn {2}protected namespaces in production: .*set image.* in kube-system, ops.* countersign-grants, argocd/m,
    );
    assert.match(out, /^warn {2}harmful changes in production: .*outage, data-loss.*\n.*--add jobs --jobs none/m);
    const rights = rightsIn(env, "production");
    assert.match(await init(env, "--add jobs --jobs none"), / 0 warnings/);
    assert.deepEqual(rightsIn(env, "production"), rights);
  });

  await t.test("each risk that is not listed as harmless needs approval, and permits nothing", async () => {
    const { newRisksExcept } = env
      .yaml("countersign.yaml")
      .policy.rules.find(({ name }) => name === "production-harm").when;
    const harms = Object.keys(riskKinds).filter((risk) => !newRisksExcept.includes(risk) && !namedRisks.includes(risk));
    for (const risk of ["outage", "data-loss", "network-exposure", "rbac-change"])
      assert.ok(harms.includes(risk), risk);

    await assertDecisions(env, "production", [
      ...harms.map(
        (risk): Row => ["scale", `shop/${workload}`, risk === "privilege-gain" ? "deny" : approved, { risks: [risk] }],
      ),
      ["restart", `shop/${workload}`, "allow", { risks: ["pod-privileged"], newRisks: [] }],
      ["rollback", `shop/${workload}`, "allow", { risks: ["gitops-owns", "service-account-power", "mutable-tag"] }],
      ["helm rollback", `shop/${workload}`, "deny", { risks: ["outage"] }],
      ["delete", `shop/${workload}`, { deny: "no-rule" }, { risks: ["deletion", "outage"] }],
      ["delete", `argocd/${workload}`, { deny: "no-rule" }],
    ]);
  });

  await t.test("a change needs approval where a tool was found or named, but the sync of an app does not", () =>
    assertDecisions(env, "production", [
      ...["gitops", "argocd", "monitoring"].flatMap((namespace): Row[] => [
        ["set config", `${namespace}/configmap/settings`, approved],
        ["set image", `${namespace}/${workload}`, approved],
        ["sync", `${namespace}/application.argoproj.io/web`, "allow", { risks: ["runs-code"] }],
      ]),
      ["sync", "gitops/application.argoproj.io/web", approved, { risks: ["deletion"] }],
    ]),
  );

  await t.test("without apply, manifests still come from Git", async () => {
    await init(env, "--add jobs --jobs delete");
    await assertDecisions(env, "production", [["apply", `shop/${workload}`, { deny: "production-manifests" }]]);
  });

  await t.test("what is dangerous needs approval there too", async () => {
    assert.match(await init(env, "--add jobs --cluster-users ana=alice"), / 0 warnings/);
    assert.match(await init(env, "--add exec"), /for exec: run any command/);
    assert.ok(rightsIn(env, "production").includes("create pods/exec"));
    await assertDecisions(env, "production", [
      ["apply", `shop/${workload}`, "allow"],
      ["delete", "shop/pod/a", "allow", { risks: ["deletion"] }],
      ["delete", "shop/pod/a", approved, { risks: ["deletion", "outage"] }],
      ["apply", "gitops/job.batch/a", approved],
      ["apply", "shop/secret/a", approved],
      ["apply", "shop/role.rbac.authorization.k8s.io/a", "deny", { risks: ["outage"] }],
      ["apply", "argocd/application.argoproj.io/a", { deny: "production-manifests" }],
      ...["pod-privileged", "host-path", "service-account-power"].flatMap((risk) =>
        ["apply", "set image", "set env", "patch"].map(
          (verb): Row => [verb, `shop/${workload}`, approved, { risks: [risk] }],
        ),
      ),
      ["delete", `shop/${workload}`, approved],
      ["exec", `shop/${workload}`, approved],
      ["grant", "shop/", approved],
      ...protectedRows(["apply", "delete", "grant", "exec", "set image", "set env", "scale", "rollback"]),
    ]);
  });
});

test("without a new flag, a script gets the policy of the previous release, and no further right", async (t) => {
  const env = await startInitEnv(t);
  const released = await programOf(t, previousRelease);
  const variables = { ...env.slackTokens, SLACK_API_URL: env.slack.apiUrl };
  const files = ["--kubeconfig", env.kubeconfig, "--config", env.path("old/countersign.yaml")];
  const first = [...onMachine, "--approvers", "ben,chloe,finn", "--with", "argo-cd,helm"];
  const second = "--add cluster --overwrite --context other-bot --name staging --environment staging".split(" ");
  for (const flags of [first, second]) {
    await promisify(execFile)(process.execPath, [released, "init", ...files, ...flags], { env: variables });
    await init(env, "--no-input", flags);
  }
  for (const section of ["policy", "clusters", "access"])
    assert.deepEqual(env.yaml("countersign.yaml")[section], env.yaml("old/countersign.yaml")[section]);
  for (const cluster of ["production", "staging"]) {
    const before = rightsIn({ ...env, read: (name) => env.read(`old/${name}`) }, cluster);
    assert.deepEqual(
      rightsIn(env, cluster).filter((right) => !before.includes(right)),
      [],
    );
  }
});

test("a read-only installation that adds access gets approvals and halt, and no other change", async (t) => {
  const env = await startInitEnv(t);
  await init(env, "--policy read-only --environment staging", inCluster);
  assert.match(await init(env, "--add access --cluster-users none"), /Nobody can get access yet/);
  await assertDecisions(env, "production", [
    ["grant", "shop/", approved],
    ["halt", "", "allow"],
    ["apply", `shop/${workload}`, "deny"],
  ]);
});

test("where the admin has narrowed staging, the jobs need approval", async (t) => {
  const env = await startInitEnv(t);
  await init(env, "--environment staging", inCluster);
  const config = env.yaml("countersign.yaml");
  config.policy.rules.find(({ name }) => name === "staging").when.namespaces = "shop";
  writeFileSync(env.path("countersign.yaml"), JSON.stringify(config));
  assert.match(await init(env, "--add jobs --jobs apply,delete"), /production-protected closes kube-system/);
  await assertDecisions(env, "production", [
    ["apply", `bank/${workload}`, approved],
    ["delete", "bank/pod/a", approved],
  ]);
});
