// Tests the rules and rights that `init` writes for the kinds of an app, and `init --add kind`.
import assert from "node:assert/strict";
import { cpSync, writeFileSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { parseAllDocuments } from "yaml";
import { runCli } from "./capture.ts";
import { inCluster, onMachine, startInitEnv } from "./init-env.ts";

type Env = Awaited<ReturnType<typeof startInitEnv>>;

const rbacGroup = "rbac.authorization.k8s.io";
const approved = { approvals: { need: "1 of approvers" } };
const namespace = (name: string) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
const ofController = {
  apiVersion: `${rbacGroup}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name: "issuer" },
  roleRef: { apiGroup: rbacGroup, kind: "ClusterRole", name: "view" },
  subjects: [{ kind: "ServiceAccount", namespace: "certificates", name: "issuer" }],
};
const seed = [...["shop", "bank", "certificates", "countersign-old"].map(namespace), ofController];

async function init(env: Env, flags: string, first: readonly string[] = ["--overwrite"]): Promise<string> {
  const { code, out, err } = await env.init([...first, ...flags.split(" ")]);
  assert.equal(code, 0, out + err);
  return out;
}

async function install(t: TestContext, flags = "--jobs apply,delete") {
  const env = await startInitEnv(t, { seed });
  return { env, out: await init(env, flags, inCluster) };
}

/** Each as `SUBJECT NAMESPACE VERB RESOURCE`, with `*` for all namespaces. */
function listRights(manifest: string): readonly string[] {
  const objects = parseAllDocuments(manifest).map((document) => document.toJS());
  const rulesOf = (name: string): { resources: string[]; verbs: string[] }[] =>
    objects.find(({ kind, metadata }) => kind.endsWith("Role") && metadata.name === name)?.rules ?? [];
  const rights = objects
    .filter(({ roleRef }) => roleRef !== undefined)
    .flatMap(({ metadata, roleRef, subjects }) =>
      rulesOf(roleRef.name).flatMap(({ resources, verbs }) =>
        resources.flatMap((resource) =>
          verbs.map((verb) => `${subjects[0].name} ${metadata.namespace ?? "*"} ${verb} ${resource}`),
        ),
      ),
    );
  return [...new Set(rights)].sort();
}

/** The subject's rights on a resource, such as `* create`. Only for Secrets, reads count too. */
function rightsOn(env: Env, subject: string, resource: string): readonly string[] {
  return listRights(env.read("rbac-production.yaml"))
    .map((right) => right.split(" "))
    .filter(([who, , , what]) => who === subject && what === resource)
    .filter(([, , verb = ""]) => resource === "secrets" || !["get", "list", "watch"].includes(verb))
    .map(([, where, verb]) => `${where} ${verb}`);
}

/** Also runs the cases that init wrote. */
async function assertDecisions({ path }: Env, rows: readonly (readonly [string, string, unknown, object?])[]) {
  const cases = rows.map(([verb, place, expect, more], index) => ({
    name: `${index}: ${verb} ${place}`,
    given: { who: { groups: "engineers" }, verb, places: [`production:${place}/a`], ...more },
    expect,
  }));
  writeFileSync(path("more.yaml"), JSON.stringify({ policy: "countersign.yaml", cases }));
  const { code, out, err } = await runCli(["policy", "test", path("countersign.test.yaml"), path("more.yaml")]);
  assert.equal(code, 0, out + err);
}

function useImpersonation(env: Env): void {
  const config = env.yaml("countersign.yaml");
  config.clusters[0].impersonation = { user: { claim: "email", prefix: "oidc:" }, unlinked: { user: "people" } };
  writeFileSync(env.path("countersign.yaml"), JSON.stringify(config));
}

const inApps = (...verbs: readonly string[]) =>
  ["bank", "default", "shop"].flatMap((where) => verbs.map((verb) => `${where} ${verb}`));

test("init opens the kinds of an app", async (t) => {
  const { env, out } = await install(t);

  await t.test("the bot's account gets exactly these writes, and Secrets only where no controller or tool runs", () => {
    assert.match(out, /secrets in .*shop.*: read, change and delete/);
    for (const [resource, rights] of Object.entries({
      serviceaccounts: ["* create", "* delete", "* patch"],
      "serviceaccounts/token": [],
      networkpolicies: ["* create", "* delete", "* patch"],
      persistentvolumeclaims: ["* create", "* patch"],
      namespaces: ["* create"],
      secrets: ["* create", ...inApps("create", "delete", "get", "patch")],
      roles: [],
      rolebindings: [],
    }))
      assert.deepEqual(rightsOn(env, "countersign", resource), rights, resource);
    assert.match(env.read("rbac-production.yaml"), /^kind: ValidatingAdmissionPolicyBinding$/m);
  });

  await t.test("each needs approval, also to be undone, and no workload gains a privilege", () =>
    assertDecisions(env, [
      ...["shop/serviceaccount", "shop/networkpolicy.networking.k8s.io", "shop/secret"].flatMap((place) =>
        ["apply", "delete"].map((verb) => [verb, place, approved] as const),
      ),
      ...["shop/persistentvolumeclaim", "/namespace"].flatMap((place) => [
        ["apply", place, approved] as const,
        ["delete", place, "deny"] as const,
      ]),
      ["patch", "shop/secret", "deny"],
      ["apply", "kube-system/secret", { deny: "production-protected" }],
      ["apply", `shop/role.${rbacGroup}`, "deny"],
      ...["apply", "patch", "rollback"].map(
        (verb) =>
          [verb, "shop/daemonset.apps", { deny: "production-privileges" }, { risks: "privilege-gain" }] as const,
      ),
      ["rollback", "shop/daemonset.apps", approved, { risks: ["pod-privileged", "host-path"] }],
      ["run", "shop/cronjob.batch", approved, { risks: "privilege-gain" }],
    ]),
  );

  await t.test("with sign-in, the approved groups get them in its place", async () => {
    useImpersonation(env);
    await env.init(["--add", "rbac", "--overwrite"]);
    const of = (verb: string, resource: string) => rightsOn(env, `countersign:approved:${verb}`, resource);
    assert.deepEqual(of("apply", "secrets"), ["* create", ...inApps("create", "get", "patch")]);
    assert.deepEqual(of("delete", "secrets"), inApps("delete", "get", "patch"));
    assert.deepEqual(of("apply", "namespaces"), ["* create"]);
    assert.deepEqual(of("apply", "persistentvolumeclaims"), ["* create", "* patch"]);
    assert.deepEqual(of("delete", "serviceaccounts"), ["* delete", "* patch"]);
    assert.deepEqual(
      [of("patch", "secrets"), of("delete", "persistentvolumeclaims"), of("delete", "namespaces")],
      [[], [], []],
    );

    const rights = listRights(env.read("rbac-production.yaml"));
    for (const resource of [
      "roles",
      "rolebindings",
      "clusterroles",
      "storageclasses",
      "persistentvolumes",
      "namespaces",
    ])
      assert.ok(rights.includes(`countersign:approved:apply * get ${resource}`), resource);
    assert.ok(rightsOn(env, "countersign", "secrets").every((right) => right.includes(" impersonate-on:")));
  });

  await t.test("rbac --namespaces narrows them too", async () => {
    await env.cli(["rbac", "--write", "--namespaces", "shop"]);
    const rights = rightsOn(env, "countersign:approved:apply", "secrets");
    assert.deepEqual(rights, ["shop create", "shop get", "shop patch"]);
    const { err } = await env.init(["--add", "kind", "secret", "--namespaces", "bank"]);
    assert.match(err, /does not cover bank.*--namespaces shop,bank/);
  });

  await t.test("without the admission policy, Secrets are closed and stay so", async () => {
    await env.cli(["rbac", "--write", "--no-admission-policy"]);
    assert.doesNotMatch(env.read("rbac-production.yaml"), /^kind: Validating|resources: \[secrets/m);
    assert.match((await env.init(["--add", "kind", "secret"])).err, /Secrets stay closed.*--admission-policy/);
  });
});

test("in staging, Secrets and namespaces still need approval, and a later delete covers the kinds", async (t) => {
  const { env } = await install(t, "--jobs apply --environment staging");
  await init(env, "--add kind quota --namespaces shop");
  await assertDecisions(env, [["delete", "shop/serviceaccount", "deny"]]);
  await init(env, "--add jobs --jobs delete");
  await assertDecisions(env, [
    ["apply", "shop/serviceaccount", "allow"],
    ...["shop/secret", "/namespace", "shop/resourcequota"].map((place) => ["apply", place, approved] as const),
    ...["serviceaccount", "secret", "resourcequota"].map((kind) => ["delete", `shop/${kind}`, approved] as const),
    ["delete", "bank/resourcequota", "deny"],
  ]);
});

test("Secrets stay closed before Kubernetes 1.30, and where the policy would limit an admin", async (t) => {
  for (const [options, flags, why] of [
    [{ version: "v1.29.9" }, inCluster, /That needs Kubernetes 1\.30/],
    [
      {},
      [...onMachine, "--context", "admin", "--approvers", "ben,chloe,finn"],
      /would also limit the user admin.*#a-context-for-the-bot-without-a-cloud.*begin anew/s,
    ],
  ] as const) {
    const env = await startInitEnv(t, options);
    assert.match((await env.init([...flags, "--jobs", "apply"])).out, why);
    assert.doesNotMatch(env.read("rbac-production.yaml"), /^kind: Validating|resources: \[secrets/m);
    await assertDecisions(env, [["apply", "shop/secret", "deny"]]);
    assert.deepEqual(rightsOn(env, options.version ? "countersign" : "admin", "namespaces"), ["* create"]);
    const { code, err } = await env.init(["--add", "kind", "secret", "--overwrite"]);
    assert.equal(code, 2);
    assert.match(err, why);
    assert.doesNotMatch(err, /Usage:/);
  }
});

test("after a trial with an admin's context, a new folder and the bot's own context open Secrets", async (t) => {
  const { init, path, read, kubeconfig, slack, slackTokens } = await startInitEnv(t);
  const flags = [...onMachine, "--approvers", "ben,chloe,finn", "--jobs", "apply"];
  await init([...flags, "--context", "admin"]);

  const anew = ["init", "--no-input", "--kubeconfig", kubeconfig, "--config", path("new/countersign.yaml"), ...flags];
  const { code, out, err } = await runCli(anew, { SLACK_API_URL: slack.apiUrl, ...slackTokens });
  assert.equal(code, 0, out + err);
  assert.match(read("new/rbac-production.yaml"), /resources: \[secrets/);
});

test("init --add kind", async (t) => {
  const { env } = await install(t);

  await t.test("a wrong kind or namespace writes nothing", async () => {
    const before = env.read("rbac-production.yaml");
    for (const [words, message] of [
      ["", /--kinds is missing/],
      ["widgets", /finds no kind “widgets”/],
      ["role --namespaces No_where", /“No_where” can't be the name of a namespace/],
      ["secret --namespaces kube-system", /kube-system is protected/],
    ] as const)
      assert.match((await env.init(`--overwrite --add kind ${words}`.trim().split(" "))).err, message);
    assert.equal(env.read("rbac-production.yaml"), before);
  });

  await t.test("it opens a kind in some namespaces, then in more, then in all", async () => {
    const role = `role.${rbacGroup}`;
    const out = await init(env, "--add kind Role rolebindings --namespaces shop");
    assert.match(out, /a thief of the bot's token can:\n- roles.* in shop: .*get around the admission policy/);
    assert.match(out, /Next:[\s\S]*helm .*rbac\.objects[\s\S]*policy apply/);
    assert.deepEqual(rightsOn(env, "countersign", "rolebindings"), ["shop create", "shop delete", "shop patch"]);
    await assertDecisions(env, [
      ["apply", `shop/${role}`, approved],
      ["delete", `shop/${role}`, approved],
      ["apply", `bank/${role}`, "deny"],
    ]);

    await init(env, "--add kind role --namespaces bank");
    await assertDecisions(env, [
      ["delete", `bank/${role}`, approved],
      ["apply", `default/${role}`, "deny"],
    ]);
    await init(env, "--add kind role");
    await assertDecisions(env, [
      ["apply", `default/${role}`, approved],
      ["delete", `default/${role}`, approved],
    ]);
  });

  await t.test("a namespace that does not exist yet is created before the RBAC, and no other is opened", async () => {
    const out = await init(env, "--add kind podtemplate --namespaces shop,soon");
    assert.match(out, /kubectl .*create namespace soon\n[\s\S]*helm .*rbac\.objects/);
    assert.doesNotMatch(out, /create namespace shop/);
    const scopes = rightsOn(env, "countersign", "podtemplates").filter((right) => right.endsWith("patch"));
    assert.deepEqual(scopes, ["shop patch", "soon patch"]);
  });

  await t.test("it takes cluster-scoped kinds, and custom ones that the cluster lacks", async () => {
    await init(env, "--add kind pv sc Policy.example.com widgets.example.com");
    assert.deepEqual(rightsOn(env, "countersign", "persistentvolumes"), ["* create", "* patch"]);
    for (const resource of ["storageclasses", "policies", "widgets"])
      assert.deepEqual(rightsOn(env, "countersign", resource), ["* create", "* delete", "* patch"]);
    await assertDecisions(env, [
      ["apply", "shop/policy.example.com", approved],
      ["delete", "shop/widget.example.com", approved],
      ["delete", "/persistentvolume", "deny"],
    ]);
  });

  await t.test(
    "it opens existing Secrets and Namespaces where they are named, until the namespace is gone",
    async () => {
      env.cluster.objects.put(namespace("later"));
      await init(env, "--add rbac");
      assert.doesNotMatch(env.read("rbac-production.yaml"), /later/);
      await init(env, "--add kind secret namespace --namespaces later");
      assert.ok(rightsOn(env, "countersign", "secrets").includes("later patch"));
      assert.deepEqual(rightsOn(env, "countersign", "namespaces"), ["* create", "later create", "later patch"]);

      writeFileSync(env.path("rbac-production.yaml"), env.read("rbac-production.yaml").replaceAll('"later/', '"gone/'));
      await init(env, "--add rbac");
      assert.doesNotMatch(env.read("rbac-production.yaml"), /gone/);
    },
  );

  await t.test("under the admin's own rules, it writes only the RBAC, once a rule names the kind", async () => {
    const own = env.read("countersign.yaml").replace("name: production-apply,", "name: ours,");
    writeFileSync(env.path("countersign.yaml"), own);
    const { err } = await env.init(["--overwrite", "--add", "kind", "limitrange"]);
    const config = env.yaml("countersign.yaml");
    config.policy.rules.push(JSON.parse(/^ {2}- (.*)$/m.exec(err)?.[1] ?? ""));
    writeFileSync(env.path("countersign.yaml"), JSON.stringify(config));
    await init(env, "--add kind limitrange");
    assert.deepEqual(env.yaml("countersign.yaml"), config);
    assert.ok(rightsOn(env, "countersign", "limitranges").includes("* patch"));
  });
});

test("Guarantee (kubernetes): an installation of 0.4.0 gets no right and no rule by the upgrade", async (t) => {
  const { env } = await install(t, "--jobs none --approvals-channel approvals");
  cpSync(new URL("../released/8f88b5e/init/", import.meta.url), env.directory, { recursive: true });
  const [rights, { policy }] = [listRights(env.read("rbac-production.yaml")), env.yaml("countersign.yaml")];
  const newRights = (manifest: string) => listRights(manifest).filter((right) => !rights.includes(right));

  assert.deepEqual(newRights((await env.cli(["rbac"])).out), []);
  await init(env, "--add rbac");
  assert.deepEqual(newRights(env.read("rbac-production.yaml")), []);
  assert.deepEqual(env.yaml("countersign.yaml").policy, policy);

  await init(env, "--add jobs --jobs apply,delete");
  assert.deepEqual(newRights(env.read("rbac-production.yaml")), []);
  const { rules } = env.yaml("countersign.yaml").policy;
  assert.deepEqual(
    rules.filter(({ name }) => name !== "production-privileges"),
    policy.rules,
  );
});
