// Tests with the real Helm which reaper the chart renders, and which RBAC it refuses.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { runCli } from "../cli/capture.ts";
import { everyKindOfRole, installationConfig, readLogs } from "../support/installations.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { documentsOf, type KubeDocument, named, openChart, release, secretsFor } from "./chart.ts";

const chart = await openChart();
const secrets = secretsFor("SLACK_BOT_TOKEN", "SLACK_APP_TOKEN");
const ofReaper = (objects: readonly KubeDocument[]) =>
  objects.filter(({ kind, metadata }) => kind === "Namespace" || metadata.name.includes("-reaper"));

async function printed(t: TestContext, config: string, ...flags: readonly string[]): Promise<string> {
  const { code, out, err } = await runCli(["rbac", "--config", writeTemporaryFile(t, "c.yaml", config), ...flags]);
  assert.equal(code, 0, err);
  return out;
}

test("without a role in Kubernetes there is no reaper and no namespace for grants, unless it is kept", async () => {
  for (const roles of ["", "{ name: team, title: Team, on: github }", '{ name: team, title: Team, "on": github }'])
    assert.deepEqual(ofReaper(await chart.objects({ secrets, config: installationConfig(undefined, { roles }) })), []);
  const kept = { secrets, config: installationConfig(undefined, { roles: "" }), reaper: { keep: true } };
  assert.equal(ofReaper(await chart.objects(kept)).length, 8);
  assert.match(
    await chart.notes(kept),
    /The reaper may still delete rolebindings, clusterrolebindings, serviceaccounts/,
  );
});

test("a recorded role needs no reaper, and adds nothing to that of other roles", async (t) => {
  const recorded = "{ name: console, title: Console, recorded: true }";
  const provider = { title: "Acme", issuer: "https://idp.example.com", clientId: "bot", claims: ["email"] };
  const identity = { baseUrl: "https://ops.example.com", provider, slack: { clientId: "1.2" } };
  const signIn = `identity: ${JSON.stringify(identity)}\nagents: { approvers: leads }\n`;
  const render = async (roles: string) => {
    const config = `${installationConfig(undefined, { roles })}${signIn}`;
    const objects = await printed(t, config, "--constrained", "--bot", `${release.namespace}/countersign`);
    return chart.objects({ secrets, config, rbac: { objects } });
  };

  const alone = await render(recorded);
  assert.deepEqual(ofReaper(alone), []);
  named(alone, "ClusterRoleBinding", "countersign:approved:recorded:console");

  const wide = "{ name: nodes, title: Nodes, clusterRole: view, scope: cluster }";
  assert.deepEqual(ofReaper(await render(`${wide}, ${recorded}`)), ofReaper(await render(wide)));
});

test("the reaper stays while the RBAC still lets the bot grant", async (t) => {
  const objects = await printed(
    t,
    installationConfig(undefined),
    "--constrained",
    "--bot",
    `${release.namespace}/countersign`,
  );
  const config = installationConfig(undefined, { roles: "" });
  const { rules } = named(await chart.objects({ secrets, config, rbac: { objects } }), "ClusterRole", "cs-reaper");
  assert.partialDeepStrictEqual(rules, [{ resources: ["rolebindings", "clusterrolebindings"] }]);
});

test("its reaper is the one that countersign rbac --reaper prints, for each installation and kind of role", async (t) => {
  const wide = "{ name: nodes, title: Nodes, clusterRole: view, scope: cluster, credential: token }";
  for (const [installation, roles] of [
    [undefined, everyKindOfRole],
    [undefined, `${readLogs} }`],
    ["team-b", wide],
  ] as const) {
    const config = installationConfig(installation, { roles });
    const namespace = installation === undefined ? "countersign" : "countersign-team-b";
    const { text } = await chart.template({ secrets, config, image: { repository: "r/c", tag: "t" } }, {}, namespace);
    const comparable = (objects: readonly KubeDocument[]) =>
      ofReaper(objects)
        .filter(({ metadata }) => metadata.name !== namespace)
        .map(({ metadata: { name, namespace }, ...rest }) => ({ ...rest, name, namespace }))
        .toSorted((a, b) => a.kind.localeCompare(b.kind));
    assert.deepEqual(
      comparable(documentsOf(text.replaceAll("cs-reaper", "countersign-reaper"))),
      comparable(documentsOf(await printed(t, config, "--reaper", "r/c:t", "--kubectl"))),
    );
  }
});

test("Guarantee (kubernetes): The chart refuses RBAC that is for another account or another bot", async (t) => {
  const config = installationConfig(undefined);
  const said = async (objects: string, values: object = {}) =>
    (await chart.template({ secrets, config, ...values }, { "rbac.objects": objects }, "tools")).stderr;
  const rbac = (text: string, ...flags: string[]) => printed(t, text, "--constrained", ...flags);
  const usual = await rbac(config);
  for (const text of [usual, usual.replaceAll("\n", "\r\n")])
    assert.match(
      await said(text),
      /rights to countersign\/countersign, but this release runs as tools\/countersign\. .*rbac --cluster production --bot tools\/countersign --write/,
    );
  assert.match(await said(await rbac(config, "--bot-user", "robot")), /rights to robot, but/);
  const own = await rbac(config, "--bot", "tools/countersign");
  assert.match(await said(own, { serviceAccount: { name: "bot" } }), /runs as tools\/bot/);
  assert.match(await said(own, { config: installationConfig("team-b") }), /for a bot with another installation/);
  const ofAdmin = `{ apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: { name: more }, subjects: [{ kind: ServiceAccount, name: a, namespace: b }] }`;
  assert.equal(await said(`${own}---\n${ofAdmin}\n`), "");
});

test("the chart keeps the Secret reader out of the bot's namespace", async (t) => {
  const withReader = (namespaces: string) =>
    installationConfig(undefined).replace("inCluster: true", `$&, secretReader: { namespaces: ${namespaces} }`);
  const objects = await printed(t, withReader("shop"), "--constrained", "--bot", "tools/countersign");
  const said = async (config: string, rbac: string) =>
    (await chart.template({ secrets, config }, { "rbac.objects": rbac }, "tools")).stderr;
  assert.equal(await said(withReader("shop"), objects), "");
  for (const namespaces of ["tools", "[shop, tools]"])
    assert.match(await said(withReader(namespaces), objects), /tools is the bot's namespace/);
  const moved = objects.replace("namespace: shop", "namespace: tools");
  assert.match(await said(withReader("shop"), moved), /lets the Secret reader read the bot's namespace/);
});

test("its Service has both IP families, unless the bot listens on IPv4 alone", async () => {
  const policyWith = async (more: string) => {
    const values = { secrets, config: installationConfig(undefined) + more, http: { enabled: true } };
    return (named(await chart.objects(values), "Service").spec as { ipFamilyPolicy?: string }).ipFamilyPolicy;
  };
  assert.equal(await policyWith(""), "PreferDualStack");
  assert.equal(await policyWith('http: { host: "::" }\noperations: { host: "::" }\n'), "PreferDualStack");
  assert.equal(await policyWith("http: { host: 0.0.0.0 }\n"), undefined);
});
