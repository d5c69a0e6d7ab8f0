// Tests a recorded role's configuration, the RBAC that is printed for it, and what `doctor` says about it.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { checkEnforcement } from "../../src/cli/doctor/enforcement.ts";
import { checkRecordedRoles } from "../../src/cli/doctor/recorded-roles.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { ruleCovers } from "../../src/kubernetes/who-can.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { printedRights } from "../support/linked.ts";
import { runCli } from "./capture.ts";

const impersonation = { user: { claim: "email", prefix: "oidc:" } };
const cluster = (name, more = {}) => ({ name, environment: "production", kubeconfig: "/nowhere/kubeconfig", ...more });
const usual = {
  clusters: [cluster("prod", { impersonation })],
  channels: { approvals: "#a", audit: "#b" },
  audit: { checkpoints: "/nowhere/checkpoints" },
  groups: [{ name: "platform", members: ["U001", "U002"] }],
  policy: { rules: [{ name: "grants", when: { verbs: "grant" }, approvals: { count: 1, from: "platform" } }] },
  identity: {
    baseUrl: "https://ops.example.com",
    provider: { title: "Acme", issuer: "https://idp.example.com", clientId: "bot", claims: ["email"] },
    slack: { clientId: "1.2" },
  },
  agents: { approvers: "platform" },
};
const group = "countersign:approved:recorded:console";
const rule = (resources, verbs, apiGroups = [""]) => ({ apiGroups, resources, verbs });
const exec = rule(["pods/exec"], ["create", "get"]);

function configFile(t, role = {}, more = {}) {
  const path = join(temporaryDirectory(t), "countersign.yaml");
  const access = { roles: [{ name: "console", title: "Console", recorded: true, ...role }] };
  writeFileSync(path, JSON.stringify({ ...usual, access, ...more }, null, 1));
  return path;
}

const print = (file, flags = "") => printedRights(["--config", file, ...`--constrained ${flags}`.trim().split(" ")]);

test("Guarantee (access): A recorded role can have no right but to open shells", (t) => {
  readConfig(configFile(t, { rules: [{ ...exec, verbs: ["get", "create"], resourceNames: ["cart-0"] }] }));

  for (const [role, expected, more] of [
    ...["secrets", "pods/attach", "pods/portforward", "*", "pods"].map((resource) => [
      { rules: [exec, rule([resource], ["get"])] },
      /are exactly/,
    ]),
    [{ rules: [rule(["pods", "pods/exec"], ["create", "get"])] }, /are exactly/],
    [{ rules: [rule(["pods/exec"], ["*"])] }, /are exactly/],
    [{ rules: [{ ...exec, apiGroups: ["", "*"] }] }, /are exactly/],
    [{ rules: [rule(["pods/exec"], ["create"])] }, /are exactly/],
    [{ rules: [rule(["pods"], ["get"])] }, /are exactly/],
    [{ rules: [] }, /rules/],
    [{ clusterRole: "edit" }, /“clusterRole” does not go with/],
    [{ credential: "token" }, /“credential” does not go with/],
    [{ allowStreams: true }, /“allowStreams” does not go with/],
    [{ scope: "cluster" }, /in one namespace/],
    [{ recorded: undefined, rules: [rule(["pods"], ["get"])], credential: "recorded" }, /credential/],
    [{}, /needs “agents”/, { agents: undefined }],
    [{}, /needs “identity”/, { agents: undefined, identity: undefined }],
    [{}, /has no “impersonation”/, { clusters: [cluster("prod")] }],
  ])
    assert.throws(() => readConfig(configFile(t, role, more)), expected, JSON.stringify([role, more]));
});

test("rbac binds the role to its own group only, and gives no right to make or delete bindings", async (t) => {
  const file = configFile(t);
  const objects = await print(file, "--namespaces shop");
  const bindings = objects.filter(({ roleRef }) => roleRef?.name === "countersign:grant:console");
  assert.deepEqual(
    bindings.map(({ kind, metadata, subjects }) => [kind, metadata.namespace, subjects.map(({ name }) => name)]),
    [["RoleBinding", "shop", [group]]],
  );

  const rules = objects.flatMap((object) => object.rules ?? []);
  assert.deepEqual(rules.find(({ resources }) => resources.includes("groups")).resourceNames, [group]);
  assert.doesNotMatch(JSON.stringify(rules), /"bind"|rolebindings"|"delete"/);
  assert.deepEqual(objects.find(({ metadata }) => metadata.name === "countersign:acts").rules, [
    rule(["pods/exec"], ["impersonate-on:user-info:create"]),
  ]);

  const { out } = await runCli(["rbac", "--config", file, "--constrained"]);
  assert.match(out, /# Recorded shells: .* any command in the pods.*# Temporary access: only to recorded roles/s);
  assert.ok(!(await print(file, "--standing")).some(({ metadata }) => metadata.name === group));
});

test("rbac prints nothing of the role where it can't be granted", async (t) => {
  const clusters = [...usual.clusters, cluster("closed", { impersonation })];
  const rules = [...usual.policy.rules, { name: "no", when: { clusters: "closed" }, deny: "No." }];
  const file = configFile(t, {}, { clusters, policy: { rules } });

  assert.doesNotMatch(JSON.stringify(await print(file, "--cluster closed")), /console|pods\/exec/);
});

test("doctor says what the cluster lacks for the role", async (t) => {
  const file = configFile(t);
  const printed = (await print(file)).find(({ metadata }) => metadata.name === "countersign:grant:console");
  const enforced = await printedRights(["--config", file, "--enforce", "shop", "--refuse-exec"]);
  const streams = enforced.findLast(({ kind }) => kind === "ValidatingAdmissionPolicyBinding");

  const doctor = async (check, { role = printed, mayImpersonate = true, boundIn = null, binding = streams } = {}) => {
    const namespaces = { items: ["data", "shop"].map((name) => ({ metadata: { name } })) };
    const found = { "countersign:grant:console": role, "exec.countersign": binding, namespaces };
    const read = async (path) => found[path.split("?")[0].split("/").at(-1)] ?? null;
    const may = async (access, _user, groups) => {
      if (groups === undefined) return mayImpersonate;
      const isBound = groups.includes(group) && (boundIn === null || boundIn === access.namespace);
      return isBound && ruleCovers({ ...exec, resourceNames: [] }, access);
    };
    const findings = await check({ config: readConfig(file), clusters: [{ name: "prod", trouble: null, read, may }] });
    return findings.map(({ level, saw }) => `${level}: ${saw}`).join("\n");
  };

  for (const [installed, expected] of [
    [{}, /^ok: .* in every namespace/],
    [{ boundIn: "shop" }, /^ok: .* in shop\.$/],
    [{ boundIn: "none" }, /^warn: No binding/],
    [{ role: null }, /^fail: .* is missing/],
    [{ role: { rules: [exec, rule(["secrets"], ["get"])] } }, /^fail: .* other rights/],
    [{ mayImpersonate: false }, /^fail: .* impersonate the group/],
  ])
    assert.match(await doctor(checkRecordedRoles, installed), expected);

  assert.doesNotMatch(await doctor(checkEnforcement), /fail/);
  const older = { ...streams, metadata: { name: streams.metadata.name } };
  assert.match(await doctor(checkEnforcement, { binding: older }), /fail: .*older version, and refuse recorded shells/);
});
