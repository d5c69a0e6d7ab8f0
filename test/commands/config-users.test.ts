// Tests who counts as a user of a changed ConfigMap, and how each user gets the new values.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findUsers } from "../../src/commands/cluster/config/users.ts";
import { ownersOf } from "../kubernetes/pod-owner-samples.ts";
import { byEnv, byEnvFrom, byVolume, configMap, user } from "../support/config-maps.ts";

const settings = { ref: { name: "settings" }, object: configMap("settings", { level: "info" }) };
const [variables, files] = [byEnvFrom("settings"), byVolume("settings")];
const annotations = { "reloader.stakater.com/auto": "true" };
const cronJob = (use, more = {}) => user("report", use, { kind: "CronJob", ...more });
const job = user("migrate", variables, { kind: "Job" });
const completed = { status: { conditions: [{ type: "Complete", status: "True" }] } };
const pod = (restartPolicy) => user("shell", { ...variables, pod: { restartPolicy } }, { kind: "Pod" });

/** The effect of a new `level` on the object, if it is a user. `byOwner` is what an upgrade does to the object. */
async function effectOn(object, { byOwner, isRenamed = false } = {}) {
  const owners = await ownersOf(object);
  const planned = byOwner ? [{ object: owners[0].ref, before: object, ...byOwner }] : [];
  const change = { configMap: settings, keys: ["level"], isRenamed, byOwner: planned, restart: "needed" };
  return findUsers(owners, change)[0]?.effect;
}

test("a workload that reads the same key of another ConfigMap is no user", async () => {
  assert.equal(await effectOn(user("web", byEnv("settings", "level"))), "restart");
  assert.equal(await effectOn(user("web", byEnv("logging", "level"))), undefined);
});

test("a Job that has ended is a user only if Reloader runs it again", async () => {
  assert.equal(await effectOn({ ...job, ...completed }), undefined);
  const reloaded = user("migrate", variables, { kind: "Job", annotations });
  assert.equal(await effectOn({ ...reloaded, ...completed }), "reloader-run");
});

test("a Job or a pod that ends by itself keeps the old values, and blocks nothing", async () => {
  assert.equal(await effectOn(job), "keeps");
  assert.equal(await effectOn(pod("Never")), "keeps");
  assert.equal(await effectOn(pod("Always")), "blocked");
});

test("Reloader's annotation on a pod has no effect", async () => {
  const mounting = { ...files, pod: { ...files.pod, restartPolicy: "Always" } };
  assert.equal(await effectOn(user("shell", mounting, { kind: "Pod", annotations })), "files");
});

test("the bot leaves a restart to the owner only if the owner gives the running pods a new template", async () => {
  const web = user("web", variables);
  const after = user("web", variables, { podAnnotations: { checksum: "2" } });
  const scaled = user("web", variables, { spec: { replicas: 5 } });
  assert.equal(await effectOn(web, { byOwner: { after } }), "owner");
  assert.equal(await effectOn(web, { byOwner: { after: scaled } }), "restart");
  assert.equal(await effectOn(web, { byOwner: { after, runsAlready: true } }), "restart");
});

test("a CronJob that the owner changes is a user only if it reads a changed key", async () => {
  const byOwner = { after: cronJob({ container: { image: "report:2" } }) };
  assert.equal(await effectOn(cronJob(variables), { byOwner }), "next-run");
  assert.equal(await effectOn(cronJob(byEnv("settings", "color")), { byOwner }), undefined);
});

test("Reloader's run of a CronJob counts even if the owner changes the CronJob too", async () => {
  const after = cronJob({ container: { ...variables.container, image: "report:2" } }, { annotations });
  assert.equal(await effectOn(cronJob(variables, { annotations }), { byOwner: { after } }), "reloader-run");
});

test("a workload that keeps the old name of a generated ConfigMap is blocked", async () => {
  assert.equal(await effectOn(user("web", variables), { isRenamed: true }), "blocked");
});
