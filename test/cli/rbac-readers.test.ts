// Tests the parts of `countersign rbac` that a cluster without standing admins needs.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { verbs } from "../../src/commands/index.ts";
import { approvedGroup } from "../../src/core/kube/approved-group.ts";
import { roleForVerb } from "../../src/core/kube/role.ts";
import { formatRbacHint } from "../../src/integrations/kubernetes/rbac-hint.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { printedRights } from "../support/linked.ts";
import { runCli } from "./capture.ts";

function configure(t: TestContext, admins = "") {
  const file = join(temporaryDirectory(t), "countersign.yaml");
  writeFileSync(
    file,
    `clusters:
  - name: prod
    environment: production
    kubeconfig: /nowhere/kubeconfig
    podCommands: { images: busybox:1 }
    impersonation: { user: { claim: email, prefix: "oidc:" }, groups: { from: idp, prefix: "oidc:", only: [sre] } }
    admins: [${admins}]
channels: { approvals: "#a", audit: "#b" }
audit: { checkpoints: /x }
policy: { rules: [{ name: some, when: { verbs: [get, checks, exec, secrets, helm list, apply] }, allow: true }] }
`,
  );
  const args = (flags: string) => ["--config", file, ...flags.split(" ")];
  return {
    rbac: (flags: string) => runCli(["rbac", ...args(flags)]),
    print: (flags: string) => printedRights(args(flags)),
  };
}

test("Guarantee (kubernetes): The readers' role is printed only on request, and holds no write, no stream and no Secret", async (t) => {
  const { rbac, print } = configure(t);
  const before = await print("--constrained --kinds secrets");
  await rbac("--constrained --kinds secrets --readers oidc:sre,oidc:developers --write");
  const { true: added, false: others } = Object.groupBy(await print("--constrained"), ({ metadata }) =>
    String(metadata.name.startsWith("countersign:readers")),
  );
  assert.deepEqual(others, before);
  const [{ rules }, ...bindings] = added;
  assert.deepEqual(
    bindings.map(({ roleRef, subjects }) => `${roleRef.name} ${subjects.map(({ name }) => name)}`),
    ["countersign:readers oidc:sre,oidc:developers", "view oidc:sre,oidc:developers"],
  );
  assert.deepEqual(new Set(rules.flatMap((rule) => rule.verbs)), new Set(["get", "list", "watch"]));
  const resources = rules.flatMap((rule) => rule.resources);
  for (const wanted of ["nodes", "persistentvolumes", "clusterrolebindings", "validatingadmissionpolicies"])
    assert.ok(resources.includes(wanted), wanted);
  assert.deepEqual(
    resources.filter((resource) => /^secrets|[/*]/.test(resource)),
    ["pods/log"],
  );
  assert.match((await rbac("--readers system:unauthenticated")).err, /not a group of people/);
});

test("Guarantee (kubernetes): Enforcement covers the kinds that were saved with the RBAC", async (t) => {
  const { rbac } = configure(t);
  assert.doesNotMatch((await rbac("--enforce shop")).out, /configmaps/);
  await rbac("--constrained --kinds configmaps --write");
  const saved = await rbac("--enforce shop");
  assert.match(saved.out, /- configmaps$/m);
  assert.match(saved.err, /has saved: configmaps/);
  const replaced = await rbac("--enforce shop --kinds secrets");
  assert.doesNotMatch(replaced.out, /configmaps/);
  assert.match(replaced.err, /name them too: configmaps/);
});

test("no RBAC is printed that names a declared admin as somebody whom the bot acts as", async (t) => {
  for (const [admin, expected] of [
    ["group: oidc:sre", /could act as “oidc:sre”/],
    ["user: root", /could act as “root”/],
    ["user: system:serviceaccount:countersign:countersign", /could act as/],
    ["user: a, group: b", /either user or group/],
    ["group: root", /^$/],
  ])
    assert.match((await configure(t, `{ for: upgrades, ${admin} }`).rbac("--constrained --users root")).err, expected);
});

test("the hint for a missing right names --kinds for exactly the verbs that follow it", () => {
  const job = { verb: "delete", group: "batch", resource: "jobs", namespace: "shop" };
  for (const { name, access } of verbs.values()) {
    if (access === undefined) continue;
    const hint = formatRbacHint("prod", approvedGroup(roleForVerb(name), undefined), job);
    assert.equal(
      hint.includes("jobs.batch in --kinds"),
      access.some((rule) => "listed" in rule),
      name,
    );
  }
});
