// Compares what `checks bypass` finds with a real API server: its authorizer, its default roles, and its admission.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { Agent, request } from "undici";
import { readEnforcement } from "../../../src/commands/checks/bypass/enforced.ts";
import { createHolderFinder } from "../../../src/commands/checks/bypass/holders.ts";
import { formatPath, listRights, type Right, ways } from "../../../src/commands/checks/bypass/rights.ts";
import { asClusterName } from "../../../src/core/ids.ts";
import { at, type JsonObject, listAt } from "../../../src/core/json/json.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { openClusters } from "../../../src/integrations/kubernetes/clusters.ts";
import { enforcementObjects } from "../../../src/kubernetes/enforcement.ts";
import { createLister } from "../../../src/kubernetes/live/list.ts";
import { streamEnforcementObjects } from "../../../src/kubernetes/streams/rules.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output } from "../../cluster/test-cluster.ts";
import { until } from "../../cluster/until.ts";
import { binding, rbac, role, rule, trickyRoles, user } from "./roles.ts";

const namespace = "bypass";
const installation = "bypass";
const label = { "example.com/bypass": "true" };

/** Each is bound to one user in the cluster, and to another in the namespace. */
const roles: readonly JsonObject[] = [
  ...trickyRoles.map(([, given], index) => role(`bypass-${index}`, [given])),
  { ...role("bypass-gathered", []), aggregationRule: { clusterRoleSelectors: [{ matchLabels: label }] } },
];
const names = [...trickyRoles.map((_, index) => `bypass-${index}`), "bypass-gathered", "view", "edit"];
const settings = {
  installation,
  cluster: "real",
  command: "/ops",
  namespaces: [namespace],
  listed: [],
  exempt: [],
  accounts: [],
};
const policies = [enforcementObjects, streamEnforcementObjects].flatMap((print) =>
  print({ ...settings, onlyWarns: false, webhook: null }),
);
const wide = [
  ...roles,
  { ...role("", [rule("core", "secrets", "watch")]), metadata: { name: "bypass-part", labels: label } },
  ...names.map((name) => binding(`bypass-wide-${name}`, name, [user(`wide-${name}`)])),
];

test("checks bypass and a real API server", async (t) => {
  const real = await startTestCluster();
  const send = (items: readonly JsonObject[], ...words: string[]) =>
    output(
      real.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), ...words, "-f", "-"),
    );
  const access = { kind: "kubeconfig", file: real.kubeconfig("admin"), context: null } as const;
  const clusters = await openClusters({
    clusters: [{ name: asClusterName("real"), environment: "test", isDefault: true, unstablePaths: [], access }],
    clock: systemClock,
    random: randomBytes,
    version: "0.0.0",
    secretTagKey: Buffer.alloc(32, 3),
    log: { debug() {}, info() {}, warn() {}, error() {} },
  });
  const dispatcher = new Agent({ connect: { ca: real.caPem } });
  t.after(async () => {
    await send([...policies, ...wide], "delete", "--ignore-not-found", "--wait=false");
    await Promise.all([clusters.close(), dispatcher.close()]);
    await real.stop();
  });
  await createNamespace(real, namespace);
  await send(
    [...wide, ...names.map((name) => binding(`${namespace}/${name}`, name, [user(`near-${name}`)]))],
    "create",
  );
  const cluster = clusters.get("real");
  assert.ok(cluster !== null);
  const [kinds, list] = [await cluster.kinds(), await createLister(cluster, null)];
  assert.ok(!isRefusal(kinds) && !isRefusal(list));
  const listAll = async (group: string, ...resources: string[]) =>
    (await Promise.all(resources.map((resource) => list(`${resource}.${group}`)))).flatMap(({ items }) => items);
  const allRoles = await until({ what: "the aggregated rules", withinMs: 30_000 }, async () => {
    const found = await listAll(rbac, "roles", "clusterroles");
    return found.some(({ ref, object }) => ref.name === "bypass-gathered" && listAt(object, "rules").length > 0)
      ? found
      : undefined;
  });
  const bindings = await listAll(rbac, "rolebindings", "clusterrolebindings");
  const own = { installation, botUser: (await cluster.botNames?.())?.user ?? "", accounts: [], grantsNamespace: "" };
  const findHolders = (installed: readonly JsonObject[]) => {
    const byName = new Map(allRoles.map(({ ref, object }) => [`${ref.namespace ?? ""}/${ref.name}`, object]));
    const find = createHolderFinder({
      namespace: null,
      kinds,
      roles: byName,
      own,
      grants: [],
      enforcement: readEnforcement(installed, own),
    });
    return bindings.flatMap((one) => find(one) ?? []);
  };
  const holders = findHolders([]);
  const rights = listRights(kinds);
  const call = async (path: string, body: JsonObject, headers = {}) => {
    const authorization = `Bearer ${real.tokenOf("admin")}`;
    const options = {
      method: "POST",
      headers: { authorization, "content-type": "application/json", ...headers },
    } as const;
    const answer = await request(`${real.server}${path}`, { ...options, dispatcher, body: JSON.stringify(body) });
    return (await answer.body.json()) as JsonObject;
  };

  await t.test("the authorizer allows exactly the rights that were found", async () => {
    const format = (right: Right): string => `${right.verb} ${formatPath(right)}.${right.group}`;
    const differences: string[] = [];
    let asked = 0;
    for (const [index, name] of names.entries()) {
      const [wideRights = [], nearRights = []] = ["wide", "near"].map(
        (place) => holders.find(({ subject }) => subject.name === `${place}-${name}`)?.reach.open,
      );
      // For each way one right that was found, and some that a mistake would add or miss.
      const written = JSON.stringify(at(trickyRoles[index]?.[1], "resources") ?? ["secrets", "pods"]);
      const nearby = rights.filter(
        ({ resource, subresource }) => written.includes(`"${resource}`) || written.includes(`/${subresource}`),
      );
      const sample = new Map(
        [...ways.flatMap((way) => wideRights.find((right) => right.way === way) ?? []), ...nearby.slice(0, 14)].map(
          (right) => [format(right), right],
        ),
      );
      for (const [text, right] of sample)
        for (const [place, held] of [
          ["wide", wideRights],
          ["near", nearRights],
        ] as const) {
          const found = held.find((one) => format(one) === text);
          const { verb, group, resource, subresource = "" } = right;
          const attributes = { verb, group, resource, subresource, namespace: right.isNamespaced ? namespace : "" };
          for (const object of found?.isLimited ? ["", "db"] : [""]) {
            const spec = { user: `${place}-${name}`, resourceAttributes: { ...attributes, name: object } };
            const review = await call("/apis/authorization.k8s.io/v1/subjectaccessreviews", { spec });
            const expected = found !== undefined && (!found.isLimited || object !== "");
            asked += 1;
            if (at(review, "status", "allowed") !== expected)
              differences.push(`${place}-${name} ${text} ${object}: ${JSON.stringify(review.status)}`);
          }
        }
    }
    assert.deepEqual(differences, []);
    assert.ok(asked > 500, `${asked} reviews`);
  });

  await t.test("Kubernetes' own bindings give no finding, and its roles open what they are known for", () => {
    assert.notEqual(own.botUser, "");
    const isDefault = ({ object }: { object: JsonObject }) =>
      at(object, "metadata", "labels", "kubernetes.io/bootstrapping") !== undefined;
    const listed = holders.filter((holder) => isDefault(holder.binding) && holder.reach.open.length > 0);
    assert.deepEqual(
      listed.map((holder) => `${holder.binding.ref.name} ${holder.subject.name}`),
      [],
    );
    const opened = (name: string) =>
      ways
        .filter((way) =>
          holders.some(({ subject, reach }) => subject.name === name && reach.open.some((right) => right.way === way)),
        )
        .join(" ");
    assert.deepEqual(["wide-view", "near-bypass-gathered", "near-edit"].map(opened), [
      "",
      "secrets",
      "accounts exec change secrets pods forward",
    ]);
  });

  await t.test("admission refuses what is counted as closed, and lets pass what is counted as open", async () => {
    await send(policies, "create");
    const installed = await listAll(
      "admissionregistration.k8s.io",
      "validatingadmissionpolicies",
      "validatingadmissionpolicybindings",
    );
    const reach = findHolders(installed.map(({ object }) => object)).find(
      ({ subject }) => subject.name === "near-edit",
    )?.reach;
    const isOpen = (path: string) => reach?.open.some((right) => right.verb === "create" && formatPath(right) === path);
    const passes = async (path: string, body: JsonObject) =>
      !/approved in Slack/.test(
        JSON.stringify(
          await call(`/api/v1/namespaces/${namespace}/${path}`, body, { "impersonate-user": "near-edit" }),
        ),
      );
    const metadata = { generateName: "try-" };
    await until({ what: "the policies", withinMs: 30_000 }, async () =>
      (await passes("serviceaccounts", { metadata })) || (await passes("pods/none/exec?command=true&stdout=true", {}))
        ? undefined
        : true,
    );
    assert.deepEqual(
      [await passes("configmaps", { metadata }), await passes("serviceaccounts/default/token", {})],
      [true, true],
    );
    assert.deepEqual(["serviceaccounts", "pods/exec", "configmaps", "serviceaccounts/token"].map(isOpen), [
      false,
      false,
      true,
      true,
    ]);
  });
});
