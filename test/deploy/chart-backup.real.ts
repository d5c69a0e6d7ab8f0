// Tests the chart's scheduled backup and its maintenance pod, as the real Helm renders them. test/scenarios/day-two.real.ts runs both.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { at, type Json, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { hasAnchor } from "../docs/headings.ts";
import { findPrometheus } from "../integrations/prometheus/server.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { type KubeDocument, named, openChart, release, secretsFor } from "./chart.ts";
import { allows } from "./network-policy.ts";

const chart = await openChart();
const config = "clusters: [{ name: production, environment: production, inCluster: true }]\n";
const least = { config, secrets: secretsFor("SLACK_BOT_TOKEN", "SLACK_APP_TOKEN") };
const sqlite = {
  ...least,
  backup: { enabled: true },
  http: { enabled: true },
  envFrom: [{ secretRef: { name: "tokens" } }],
  files: [{ name: "access", secret: "kubeconfigs-and-ca" }],
  podLabels: { "azure.workload.identity/use": "true" },
  networkPolicy: { cloudIdentity: ["node", "gke", "eks-pod-identity"] },
};
const caFile = "/etc/countersign/files/access/ca.pem";
const postgres = {
  ...sqlite,
  config: `${config}database: { caFile: ${caFile} }\n`,
  database: { secret: "database" },
  keys: { secret: "keys" },
};

const find = (objects: readonly KubeDocument[], kind: string, suffix = ""): Json =>
  JSON.parse(JSON.stringify(named(objects, kind, `${release.name}${suffix}`)));
const backupPod = (objects: readonly KubeDocument[]) =>
  mapAt(find(objects, "CronJob", "-backup"), "spec", "jobTemplate", "spec", "template");
const containerOf = (pod: Json) => listAt(pod, "spec", "containers")[0];
const namesIn = (list: readonly Json[]) => list.map((one) => textAt(one, "name"));

test("without their values there is neither a backup nor a maintenance pod", async () => {
  assert.doesNotMatch(JSON.stringify(await chart.objects(least)), /countersign-(backup|maintenance)/);
});

test("Guarantee (secrets): the pod of a scheduled backup gets no Slack token, kubeconfig or rights in the cluster", async () => {
  for (const values of [sqlite, postgres]) {
    const pod = backupPod(await chart.objects(values));
    assert.equal(at(pod, "spec", "automountServiceAccountToken"), false);
    assert.doesNotMatch(JSON.stringify(pod), /SLACK_|envFrom|serviceAccountName|azure/);
    const mounts = listAt(containerOf(pod), "volumeMounts");
    const ofSecret = mounts.filter((one) => at(one, "name") === "file-access").map((one) => at(one, "subPath"));
    assert.deepEqual(ofSecret, values === postgres ? ["ca.pem"] : []);
    assert.ok(mounts.some((one) => at(one, "name") === "checkpoints" && at(one, "readOnly") === true));
  }
});

test("with PostgreSQL it gets the database's address, and of the keys only the public one", async () => {
  const pod = backupPod(await chart.objects(postgres));
  assert.ok(namesIn(listAt(containerOf(pod), "env")).includes("DATABASE_URL"));
  const keys = listAt(pod, "spec", "volumes").find((one) => at(one, "name") === "keys");
  assert.deepEqual(at(keys, "secret", "items"), [{ key: "audit.vkey", path: "audit.vkey" }]);
});

test("it runs on the bot's node, unless it shares no ReadWriteOnce volume with the bot", async () => {
  const shared = { checkpoints: { accessMode: "ReadWriteMany" } };
  const isWithBot = async (values: object) =>
    at(backupPod(await chart.objects(values)), "spec", "affinity", "podAffinity") !== undefined;
  const cases = [sqlite, { ...sqlite, ...shared }, postgres, { ...postgres, ...shared }];
  assert.deepEqual(await Promise.all(cases.map(isWithBot)), [true, true, true, false]);
});

test("it reaches nothing with SQLite; with PostgreSQL the database, and no metadata service", async () => {
  const closed = find(await chart.objects(sqlite), "NetworkPolicy", "-backup");
  assert.deepEqual(Object.keys(mapAt(closed, "spec")), ["podSelector", "policyTypes"]);
  const policy = named(await chart.objects(postgres), "NetworkPolicy", `${release.name}-backup`);
  assert.ok(allows(policy, "egress", "10.0.0.5", 5432) && allows(policy, "egress", "kube-system", 53));
  for (const address of ["169.254.169.254", "169.254.170.23"]) assert.ok(!allows(policy, "egress", address, 80));
});

test("in maintenance the bot and the schedule stop, and a pod that nothing selects has all that the bot has", async () => {
  for (const values of [sqlite, postgres]) {
    const objects = await chart.objects({ ...values, maintenance: { enabled: true } });
    assert.equal(at(find(objects, "Deployment"), "spec", "replicas"), 0);
    assert.equal(at(find(objects, "CronJob", "-backup"), "spec", "suspend"), true);
    const [bot = {}, pod = {}] = ["", "-maintenance"].map((one) =>
      mapAt(find(objects, "Deployment", one), "spec", "template"),
    );
    assert.deepEqual(at(containerOf(pod), "args"), ["wait"]);
    assert.doesNotMatch(JSON.stringify(pod), /Probe/);
    for (const key of ["image", "env", "envFrom", "securityContext"])
      assert.deepEqual(at(containerOf(pod), key), at(containerOf(bot), key));
    const mounts = (one: Json) => listAt(containerOf(one), "volumeMounts");
    assert.deepEqual(mounts(pod), [...mounts(bot), { name: "backups", mountPath: "/var/lib/countersign-backups" }]);
    assert.deepEqual(namesIn(listAt(pod, "spec", "volumes")), [...namesIn(listAt(bot, "spec", "volumes")), "backups"]);
    const egress = (suffix: string) => at(find(objects, "NetworkPolicy", suffix), "spec", "egress");
    assert.deepEqual(egress("-maintenance"), egress(""));
    for (const service of ["", "-operations"]) {
      const selector = Object.entries(mapAt(find(objects, "Service", service), "spec", "selector"));
      const selects = (one: Json) => selector.every(([label, value]) => at(one, "metadata", "labels", label) === value);
      assert.deepEqual([bot, pod, backupPod(objects)].map(selects), [true, false, false]);
    }
  }
});

const refused: readonly (readonly [string, object, RegExp])[] = [
  ["checkpoints that only one pod can mount", { checkpoints: { accessMode: "ReadWriteOncePod" } }, /lets only the bot/],
  ["backups on the data's volume", { backup: { enabled: true, existingClaim: "cs-data" } }, /a volume of their own/],
  ["a database that only envFrom names", { config: `${config}database: { urlEnv: PG }\n` }, /the backup needs PG/],
  ["keeping no backup", { backup: { enabled: true, keep: 0 } }, /backup\/keep.*minimum/],
  ["values without the chart's defaults", { backup: { enabled: true, schedule: null } }, /--reset-then-reuse-values/],
];
for (const [name, values, says] of refused)
  test(`it refuses ${name}`, async () => {
    const { code, stderr } = await chart.template({ ...sqlite, ...values });
    assert.equal(code, 1);
    assert.match(stderr, says);
  });

test("Prometheus alerts for an old backup, for none at all, and for missing metrics", async (t) => {
  const objects = await chart.objects({
    ...least,
    backup: { enabled: true, maxAgeHours: 1 },
    monitoring: { rules: { enabled: true } },
  });
  const rules = mapAt(find(objects, "PrometheusRule", "-backup"), "spec");
  const [rule] = listAt(listAt(rules, "groups")[0], "rules");
  const [page = "", anchor = ""] = textAt(rule, "annotations", "runbook").split("#");
  assert.ok(hasAnchor(page, anchor));
  const of = { namespace: release.namespace, cronjob: `${release.name}-backup` };
  const series = (metric: string, value: number) => ({
    series: `kube_cronjob_${metric}{namespace="${of.namespace}", cronjob="${of.cronjob}"}`,
    values: `${value}+0x300`,
  });
  const alert = { exp_labels: { ...of, severity: "ticket" }, exp_annotations: at(rule, "annotations") };
  const firesAfter = (input: readonly object[], quiet: string, firing: string) => ({
    interval: "1m",
    input_series: input,
    alert_rule_test: [
      { alertname: "CountersignBackupOld", eval_time: quiet, exp_alerts: [] },
      { alertname: "CountersignBackupOld", eval_time: firing, exp_alerts: [alert] },
    ],
  });
  const tests = [
    firesAfter([series("created", 0), series("status_last_successful_time", 2 * 3600)], "3h", "4h"),
    firesAfter([series("created", 0)], "1h", "2h"),
    firesAfter([], "5m", "1h"),
  ];
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, "rules.yaml"), stringify(rules));
  writeFileSync(join(cwd, "cases.yaml"), stringify({ rule_files: ["rules.yaml"], tests }));
  const promtool = join(dirname(findPrometheus(process.env)), "promtool");
  assert.match(execFileSync(promtool, ["test", "rules", "cases.yaml"], { cwd, encoding: "utf8" }), /SUCCESS/);
});
