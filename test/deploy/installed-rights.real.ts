// Tests with the real Helm and a real API server that the RBAC's summary says all that is installed, and that upgrades keep it small.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Json, listAt, textAt } from "../../src/core/json/json.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { everyKindOfRole, installationConfig, readLogs } from "../support/installations.ts";
import { installer } from "./installed.ts";

let cluster: TestCluster;
let everybody: readonly string[] = [];
before(async () => {
  cluster = await startTestCluster({ name: "rights", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  await createNamespace(cluster, "shop");
  everybody = await allowed(["--as", "system:serviceaccount:shop:nobody"]);
});
after(() => cluster.stop());

/** `VERB RESOURCE`, as the server's authorizer lists them in a namespace of people and in that of grants. */
async function allowed(as: readonly string[]): Promise<readonly string[]> {
  const path = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";
  const rules: Json[] = [];
  for (const namespace of ["shop", "countersign-grants"]) {
    const review = JSON.stringify({
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectRulesReview",
      spec: { namespace },
    });
    const answer = await output(cluster.kubectlWithInput("admin", review, ...as, "create", "--raw", path, "-f", "-"));
    rules.push(...listAt(JSON.parse(answer), "status", "resourceRules"));
  }
  return rules
    .flatMap((rule) =>
      listAt(rule, "verbs").flatMap((verb) => listAt(rule, "resources").map((one) => `${verb} ${one}`)),
    )
    .filter((right) => !everybody.includes(right));
}

const sorted = (words: readonly string[]) => [...new Set(words.map((word) => word.replace(/\/.*/, "")))].sort();
const resourcesFor = (verb: RegExp, rights: readonly string[]) =>
  sorted(rights.flatMap((right) => (verb.test(right.split(" ")[0] ?? "") ? right.split(" ").slice(1) : [])));
/** Binding a role, and choosing whom to act as, write nothing by themselves. */
const writes = /^(?!(impersonate-on:user-info:)?(get|list|watch)$|bind$|impersonate(:user-info)?$)/;
const namedIn = (line: string) =>
  sorted(line.match(/\b((cluster)?rolebindings|serviceaccounts|secrets|subjectaccessreviews)\b/g) ?? []);

const configs = {
  "that only reads": installationConfig(undefined, { roles: "", mapping: "", verbs: "freeze" }),
  "with every kind of role, without sign-in": installationConfig(undefined, { roles: everyKindOfRole, mapping: "" }),
  "that acts as people and grants in namespaces": installationConfig(undefined, { roles: `${readLogs} }` }),
};

for (const [name, config] of Object.entries(configs))
  test(`the summary says what the server allows each installed account: a bot ${name}`, async (t) => {
    const { install, uninstall, exists } = await installer(t, cluster);
    t.after(() => uninstall("tools"));
    const { rbac, objects } = await install({ namespace: "tools", config });
    const line = (start: string) => new RegExp(`^# ${start}: (.*)$`, "m").exec(rbac)?.[1] ?? "";
    const written = sorted((line("Writes").split(".")[0] ?? "").split(", ").filter((word) => word !== "nothing"));
    const subjects = objects.flatMap((one) => listAt(one as Json, "subjects"));
    const accounts = objects.filter(({ kind }) => kind === "ServiceAccount").map(({ metadata }) => metadata.name);
    const of = (kind: string) =>
      sorted(subjects.filter((one) => textAt(one, "kind") === kind).map((one) => textAt(one, "name")));
    const asAccount = (account: string) => allowed(["--as", `system:serviceaccount:tools:${account}`]);

    assert.deepEqual(sorted([...accounts, ...of("ServiceAccount")]), [
      "countersign",
      ...(line("Reaper") ? ["countersign-reaper"] : []),
    ]);
    assert.equal(line("Who"), "the service account tools/countersign.");
    const bot = await asAccount("countersign");
    const besides = namedIn(line("Temporary access") + line("Impersonation"));
    assert.deepEqual(resourcesFor(writes, bot), sorted([...written, ...besides]));
    assert.equal(resourcesFor(/./, bot).includes("secrets"), !line("Secrets").startsWith("none"));
    assert.equal(resourcesFor(/^impersonate$/, bot).length > 0, line("Impersonation").includes("not constrained"));
    const reaper = await asAccount("countersign-reaper");
    assert.deepEqual(resourcesFor(writes, reaper), namedIn(line("Reaper")));
    assert.ok(!reaper.some((right) => /^(get|list|watch) secrets$/.test(right)));

    assert.deepEqual(of("User"), ["countersign-alerts", "countersign-watches"]);
    for (const user of of("User")) {
      const rights = await allowed(["--as", user]);
      assert.match(line("Impersonation"), new RegExp(`${user} (may read|has the ClusterRole view)[^.]*no Secrets`));
      assert.deepEqual([resourcesFor(writes, rights), resourcesFor(/./, rights).includes("secrets")], [[], false]);
    }
    const approved = of("Group").filter((group) => group !== "system:authenticated");
    const changes = line("Changes that the policy can allow").slice(0, -1).split(", ");
    const actsAsPeople = line("Writes").includes("Approvals give");
    assert.deepEqual(approved, actsAsPeople ? sorted(changes.map((verb) => `countersign:approved:${verb}`)) : []);
    const byApproval = await allowed(["--as", "somebody", ...approved.flatMap((group) => ["--as-group", group])]);
    assert.deepEqual(resourcesFor(writes, byApproval), actsAsPeople ? written : []);
    const ofAll = line("Temporary access").includes("system:authenticated") ? ["get clusterroles"] : [];
    assert.deepEqual([...new Set(await allowed(["--as", "somebody"]))], ofAll);
    const hasNamespace = line("Temporary access").includes("in the namespace countersign-grants");
    assert.equal(
      objects.some(({ kind }) => kind === "Namespace"),
      hasNamespace,
    );
    assert.equal(await exists("deployment/countersign-reaper", "-n", "tools"), line("Reaper") !== "");
  });

test("Guarantee (kubernetes): An upgrade keeps the reaper while a grant is active, and removes it afterwards", async (t) => {
  const { install, upgrade, grant, reap, exists, admin } = await installer(t, cluster);
  const withRoles = (installation: string, roles: string) => ({
    namespace: "upgraded",
    config: installationConfig(installation, { roles }),
  });
  await install(withRoles("up", `${readLogs} }`));
  await grant("shop", "countersign-grant-live", { label: "countersign.dev/grant.up", seconds: 3_600 });
  const renamed = await upgrade(withRoles("other", `${readLogs} }`));
  assert.match(renamed.stderr, /installation has changed, but countersign-grant-live is active/);

  assert.match((await install(withRoles("up", ""))).text, /The reaper may still delete rolebindings, although/);
  const binding = ["-n", "shop", "rolebinding/countersign-grant-live"];
  await admin("annotate", "--overwrite", ...binding, "countersign.dev/expires-after=1s");
  await until({ what: "the end of the grant", withinMs: 20_000 }, async () => {
    await reap("upgraded", "countersign-reaper-up");
    return (await exists(...binding)) ? undefined : true;
  });
  await install(withRoles("up", ""));
  assert.equal(await exists("clusterrolebinding/countersign-reaper-up"), false);
  await install(withRoles("other", `${readLogs} }`));
});
