// Tests that `countersign rbac` gives rights to the verbs that can run, with and without impersonation, and says so first.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { parseAllDocuments } from "yaml";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { runCli } from "./capture.ts";
import { configText } from "./config.ts";

const mapped = `, impersonation: { user: { claim: email, prefix: "oidc:" } }`;
const reads = "{ name: reads, when: { actions: [read, own] }, allow: true }";
const allow = (when: string, name = "changes") => `{ name: ${name}, when: { ${when} }, allow: true }`;

interface Printed {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly rules?: readonly { readonly resources: readonly string[]; readonly verbs: readonly string[] }[];
  readonly subjects?: readonly object[];
}

async function print(
  t: TestContext,
  rules: readonly string[],
  { mapping = "", flags = [] as string[], more = "" } = {},
) {
  const text = configText({
    dataDirectory: "/nowhere/data",
    checkpoints: "/nowhere/checkpoints",
    clusters: ["production", "staging"]
      .map((name) => `  - { name: ${name}, environment: ${name}, kubeconfig: /nowhere/kubeconfig${mapping} }`)
      .join("\n"),
    rules: rules.map((rule) => `  - ${rule}`).join("\n"),
    more,
  });
  const file = writeTemporaryFile(t, "countersign.yaml", text);
  const version = mapping === "" ? [] : ["--no-constrained"];
  const { code, out, err } = await runCli(["rbac", "--config", file, "--cluster", "production", ...version, ...flags]);
  assert.equal(code, 0, err);
  const objects = parseAllDocuments(out).map((one) => one.toJS() as Printed);
  const verbsOn = (resource: string, role?: string) =>
    objects
      .filter(({ metadata }) => metadata.name === (role ?? metadata.name))
      .flatMap(({ rules = [] }) =>
        rules.flatMap(({ resources, verbs }) => (resources.includes(resource) ? verbs : [])),
      );
  const line = (start: string) => new RegExp(`^# ${start}[^:]*: (.*)$`, "m").exec(out)?.[1] ?? "";
  return { out, objects, verbsOn, line };
}

test("Guarantee (kubernetes): A verb that no rule can allow in a cluster gets no rights there", async (t) => {
  const rules = [
    reads,
    allow("verbs: [restart, run, drain]"),
    allow("actions: change, environments: staging", "staging"),
    allow("verbs: switch, clusters: staging", "switching"),
    "{ name: no-drain, when: { verbs: drain, environments: production }, deny: Never. }",
    "{ name: not-all, when: { verbs: run, namespaces: payments }, deny: Not there. }",
  ];
  const own = await print(t, rules);
  assert.equal(own.line("Changes"), "restart, run.");
  assert.deepEqual(own.verbsOn("pods/eviction"), []);
  assert.ok(!own.verbsOn("services").includes("patch") && own.verbsOn("jobs").includes("create"));
  const { objects } = await print(t, rules, { mapping: mapped });
  assert.deepEqual(
    objects.filter(({ kind }) => kind === "ClusterRole").map(({ metadata }) => metadata.name),
    ["countersign", "countersign:approved:restart", "countersign:approved:run"],
  );
  assert.match(
    (await print(t, rules, { flags: ["--all-verbs"] })).line("Changes"),
    /drain.*switch.*drill start.*resize/,
  );
});

test("a denial that is for some people, or that a rule replaces, takes no rights away", async (t) => {
  const { line } = await print(t, [
    allow("verbs: [restart, scale]"),
    "{ name: some, when: { verbs: restart, groups: engineers }, deny: No. }",
    "{ name: all, when: { verbs: scale }, deny: No. }",
    "{ name: shop, when: { verbs: scale, namespaces: shop }, allow: true, replaces: all }",
  ]);
  assert.equal(line("Changes"), "restart, scale.");
});

test("a verb needs its section, and an extension follows its grant", async (t) => {
  const rules = [allow("verbs: [grant, resize]")];
  assert.equal((await print(t, rules)).line("Changes"), "none.");
  const more = "access: { roles: [{ name: view, title: View, clusterRole: view }] }\n";
  const { line, verbsOn } = await print(t, rules, { more });
  assert.equal(line("Changes"), "grant, extend.");
  assert.deepEqual(verbsOn("rolebindings"), ["create", "delete", "get", "patch"]);
});

test("a read-only policy gives no right to write, and logs need a rule that allows them", async (t) => {
  const { objects, line } = await print(t, [reads]);
  const verbs = new Set(objects.flatMap(({ rules = [] }) => rules.flatMap((rule) => rule.verbs)));
  assert.deepEqual([[...verbs].sort(), line("Writes")], [["get", "list", "watch"], "nothing."]);
  assert.deepEqual((await print(t, [allow("verbs: status")])).verbsOn("pods/log"), []);
});

test("Guarantee (kubernetes): The printed RBAC has a right on Secrets only where a rule or a flag names the need, and its summary says so", async (t) => {
  for (const mapping of ["", mapped]) {
    const wide = await print(t, [reads, allow('verbs: "*"')], { mapping });
    assert.deepEqual(wide.verbsOn("secrets"), []);
    assert.match(wide.line("Secrets"), /^none/);
    const helm = await print(t, [reads, allow('verbs: ["helm roll*"]')], { mapping });
    assert.ok(helm.verbsOn("secrets").includes("create"));
    assert.match(helm.line("Secrets"), /writes them for helm rollback\.$/);
    const listed = await print(t, [allow("verbs: apply")], { mapping, flags: ["--kinds", "secrets"] });
    assert.match(listed.line("Secrets"), /writes them for apply\.$/);
  }
  const listing = await print(t, [allow("verbs: helm list")]);
  assert.deepEqual(listing.verbsOn("secrets"), ["get", "list"]);
  assert.equal(listing.line("Secrets"), "the bot reads them for helm list.");
});

test("with --namespaces, only the caches and cluster-scoped reads hold everywhere", async (t) => {
  const flags = ["--namespaces", "shop,data", "--bot-user", "robot", "--kinds", "configmaps"];
  const { objects, verbsOn } = await print(t, [reads, allow('verbs: ["*", "helm *"]')], { flags });
  const everywhere = objects[0]?.rules?.flatMap(({ verbs }) => verbs) ?? [];
  assert.deepEqual([...new Set(everywhere)].sort(), ["get", "list", "watch"]);
  assert.deepEqual([...verbsOn("secrets", "countersign"), ...verbsOn("pods/log", "countersign")], []);
  assert.ok(verbsOn("configmaps", "countersign:own").includes("delete"));
  const bindings = objects.filter(({ subjects }) => subjects !== undefined);
  assert.deepEqual(
    bindings.map(({ metadata }) => `${metadata.name} ${metadata.namespace}`),
    ["countersign undefined", "countersign:own shop", "countersign:own data"],
  );
  for (const { subjects } of bindings) assert.partialDeepStrictEqual(subjects, [{ kind: "User", name: "robot" }]);
});

test("the output begins with eleven comment lines, whatever the flags hold", async (t) => {
  for (const mapping of ["", mapped]) {
    const { out } = await print(t, [reads], { mapping, flags: ["--bot-user", "a\nb: c"] });
    assert.equal(
      out.split("\n").findIndex((line) => !line.startsWith("# ")),
      11,
    );
  }
});

test("patch gets no right that apply lacks, and none from a rule that lists only apply", async (t) => {
  const options = { mapping: mapped, flags: ["--kinds", "configmaps", "--cluster-scoped"] };
  const { objects } = await print(t, [reads, allow("actions: change")], options);
  const roles = objects.filter(({ metadata }) => metadata.name.startsWith("countersign:approved:patch"));
  const rights = roles.flatMap(({ rules = [] }) => rules.map(({ verbs, resources }) => `${verbs} ${resources}`));
  assert.deepEqual(rights, ["patch configmaps"]);
  assert.doesNotMatch((await print(t, [reads, allow("verbs: apply")], options)).out, /approved:patch/);
});
