// What a kubelet does with pods, for the sample cluster and a real node. Where they differ, the real node is right.
import assert from "node:assert/strict";
import { at, type JsonObject } from "../../demo/cluster/json.ts";
import { conditionOf, nameOf, type PodSteps, stateOf, statusOf } from "./kubelet-pods.ts";

const probe = { httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 2 };
const sidecar = { name: "proxy", restartPolicy: "Always" };
const removedLog = /^200 unable to retrieve container logs for containerd:\/\/[0-9a-f]{64}$/;

const phaseOf = (pod: JsonObject) => at(pod, "status", "phase");
const isReady = (pod: JsonObject) => conditionOf(pod, "Ready").status === "True";
const isRunning = (pod: JsonObject) => stateOf(pod) === "running";
const restartsOf = (pod: JsonObject, container = "app") => Number(statusOf(pod, container).restartCount);
const waitMessage = (pod: JsonObject) => String(at(statusOf(pod), "state", "waiting", "message"));

/** Waits for the Job's end. Gives its reason, and how many pods succeeded and failed. */
async function jobEnd(on: PodSteps, type: "Complete" | "Failed") {
  await on.holds(async () => conditionOf(await on.read("Job"), type).status === "True");
  const job = await on.read("Job");
  return [conditionOf(job, type).reason, at(job, "status", "succeeded") ?? 0, at(job, "status", "failed") ?? 0];
}

/** The state in which the container is seen most often between its first and third restart. */
async function usualCrashState(on: PodSteps): Promise<string | undefined> {
  const counts = new Map<string, number>();
  await on.podWhere((pod) => {
    if (restartsOf(pod) > 0) counts.set(stateOf(pod), (counts.get(stateOf(pod)) ?? 0) + 1);
    return restartsOf(pod) >= 3;
  });
  return [...counts].sort((a, b) => b[1] - a[1])[0]?.[0];
}

export const kubeletContract: Readonly<Record<string, (on: PodSteps) => Promise<void>>> = {
  async "without a readiness probe a crashing container is ready while it runs, and its rollout completes"(on) {
    await on.deploy(1, { containers: [on.container("crashes")] });
    await on.podWhere(isReady);
    await on.holds(
      async () => conditionOf(await on.read("Deployment"), "Progressing").reason === "NewReplicaSetAvailable",
    );
    assert.ok(!isReady(await on.podWhere((pod) => stateOf(pod) === "Error 1")));
  },

  async "with a readiness probe a crashing container is never ready, and its rollout waits"(on) {
    await on.deploy(1, { containers: [on.container("crashes", { readinessProbe: probe })] });
    assert.ok(!isReady(await on.podWhere((pod) => isReady(pod) || restartsOf(pod) >= 2)));
    assert.equal(conditionOf(await on.read("Deployment"), "Progressing").reason, "ReplicaSetUpdated");
  },

  async "each container is ready by its own probe, and the pod when all are"(on) {
    const deaf = on.container("hangs", { name: "deaf", readinessProbe: { ...probe, httpGet: { port: 8081 } } });
    await on.runPod({
      containers: [
        on.container("serves", { readinessProbe: probe }),
        on.container("hangs", { name: "unprobed" }),
        deaf,
      ],
    });
    await on.event(/^Warning Unhealthy: Readiness probe failed: /);
    const pod = await on.podWhere((pod) => statusOf(pod).ready === true && phaseOf(pod) === "Running");
    assert.equal(conditionOf(pod, "Ready").message, "containers with unready status: [deaf]");
    assert.equal(await on.row(pod), "2/3 Running");
  },

  async "with a liveness probe a young crash loop mostly shows CrashLoopBackOff"(on) {
    const livenessProbe = { ...probe, initialDelaySeconds: 10 };
    await on.runPod({ containers: [on.container("crashes", { livenessProbe })] });
    assert.equal(await usualCrashState(on), "CrashLoopBackOff");
  },

  async "without probes a young crash loop mostly shows Error"(on) {
    await on.runPod({ containers: [on.container("crashes")] });
    assert.equal(await usualCrashState(on), "Error 1");
    await on.event(/^Warning BackOff: Back-off restarting failed container app in pod /);
  },

  async "the previous log of a crash loop is gone in Error, and is there in CrashLoopBackOff"(on) {
    await on.runPod({ containers: [on.container("crashes")] });
    const hasEndedAgain = (pod: JsonObject) => stateOf(pod) === "Error 1" && restartsOf(pod) > 0;
    await on.logWhile(hasEndedAgain, removedLog, "previous=true");
    await on.logWhile(hasEndedAgain, /^200 .*panic: /s);
    const pod = await on.logWhile((pod) => stateOf(pod) === "CrashLoopBackOff", /^200 .*panic: /s, "previous=true");
    assert.deepEqual([phaseOf(pod), stateOf(pod, "app", "lastState")], ["Running", "Error 1"]);
    assert.match(waitMessage(pod), /^back-off (\dm)?\d0s restarting failed container=app pod=\S+_default\(\S+\)$/);
  },

  async "a missing image alternates between ErrImagePull and ImagePullBackOff, and has no log"(on) {
    await on.runPod({ containers: [on.container("missing")] });
    const waits = await on.logWhile(
      (pod) => stateOf(pod) === "ImagePullBackOff",
      /^400 .* is waiting to start: trying and failing to pull image$/,
    );
    const fails = await on.logWhile((pod) => stateOf(pod) === "ErrImagePull", /^400 .*: image can't be pulled$/);
    const { image } = on.container("missing");
    assert.match(waitMessage(fails), /^rpc error: code = NotFound desc = failed to pull and unpack .*: not found$/);
    assert.equal(waitMessage(waits), `Back-off pulling image "${image}": ErrImagePull: ${waitMessage(fails)}`);
    assert.deepEqual([phaseOf(fails), typeof at(fails, "status", "podIP")], ["Pending", "string"]);
    assert.match(await on.log(fails, "previous=true"), /^400 previous terminated container "app" .* not found$/);
    await on.event(/^Warning Failed: Failed to pull image /);
  },

  async "a container above its memory limit is killed with 137, and restarted"(on) {
    await on.runPod({ containers: [on.container("fills-memory", { resources: { limits: { memory: "32Mi" } } })] });
    const pod = await on.podWhere((pod) => stateOf(pod) === "OOMKilled 137" && restartsOf(pod) > 0);
    assert.deepEqual([phaseOf(pod), isReady(pod)], ["Running", false]);
  },

  async "a variable from a missing ConfigMap or key holds the container until it exists"(on) {
    const env = [{ name: "LEVEL", valueFrom: { configMapKeyRef: { name: on.name, key: "level" } } }];
    const envFrom = [{ configMapRef: { name: "absent", optional: true } }, { configMapRef: { name: on.name } }];
    await on.runPod({
      containers: [on.container("serves", { envFrom }), on.container("hangs", { name: "keyed", env })],
    });
    const held = await on.podWhere((pod) => stateOf(pod) === "CreateContainerConfigError");
    assert.equal(waitMessage(held), `configmap "${on.name}" not found`);
    await on.create("ConfigMap", { data: { other: "1" } });
    await on.event(/^Warning Failed: Error: couldn't find key level in ConfigMap default\//);
    const pod = await on.podWhere(isRunning);
    assert.deepEqual(
      [phaseOf(pod), restartsOf(pod), await on.row(pod)],
      ["Pending", 0, "1/2 CreateContainerConfigError"],
    );
  },

  async "a mounted ConfigMap that is missing holds the pod in ContainerCreating, and only an event says why"(on) {
    await on.runPod({
      volumes: [
        { name: "unused", configMap: { name: "absent" } },
        { name: "settings", configMap: { name: on.name } },
      ],
      containers: [on.container("serves", { volumeMounts: [{ name: "settings", mountPath: "/settings" }] })],
    });
    await on.event(/^Warning FailedMount: MountVolume.SetUp failed for volume "settings" : configmap "\S+" not found$/);
    const pod = await on.podWhere((pod) => statusOf(pod).state !== undefined);
    assert.deepEqual(statusOf(pod).state, { waiting: { reason: "ContainerCreating" } });
    await on.create("ConfigMap", {});
    await on.podWhere(isReady);
  },

  // A race in the real kubelet leaves some as Failed and Evicted. The Deployment makes more until one has succeeded.
  async "an evicted program that exits with 0 can leave a Succeeded pod without a reason or a log"(on) {
    await on.deploy(3, {
      containers: [on.container("fills-disk", { resources: { limits: { "ephemeral-storage": "1Mi" } } })],
    });
    const pod = await on.logWhile((pod) => phaseOf(pod) === "Succeeded", removedLog);
    assert.deepEqual([at(pod, "status", "reason"), stateOf(pod)], [undefined, "Completed 0"]);
    await on.event(
      /^Warning Evicted: Pod ephemeral local storage usage exceeds the total limit of containers 1Mi\. $/,
      nameOf(pod),
    );
    await on.holds(async () => (await on.pods()).length > 3);
    await on.remove("Deployment");
  },

  async "a log is rotated after 10 MiB, and only the newest file is served"(on) {
    await on.runPod({ containers: [on.container("serves")] });
    const pod = await on.podWhere(isReady);
    const kibibyte = "x".repeat(1023);
    await on.print("FIRST");
    await on.print(kibibyte, 9 * 1024);
    await on.logWhile(isRunning, /FIRST\nxxx/, "limitBytes=2000");
    await on.print(kibibyte, 1024);
    await on.logWhile(isRunning, /^200 (?!.*FIRST)/s, "limitBytes=2000");
    await on.print("LAST");
    await on.logWhile(isRunning, /LAST\n/);
    assert.ok((await on.log(pod)).length < 2 ** 20);
  },

  async "a followed log ends with its container"(on) {
    await on.runPod({ restartPolicy: "Never", containers: [on.container("crashes")] });
    const followed = on.log(await on.podWhere((pod) => phaseOf(pod) !== "Pending"), "follow=true");
    await on.podWhere((pod) => phaseOf(pod) === "Failed");
    assert.match(await followed, /^200 .*panic: /s);
  },

  async "a failing startup probe restarts the container, which is neither started nor ready"(on) {
    await on.runPod({ containers: [on.container("hangs", { startupProbe: probe })] });
    const { started, ready } = statusOf(await on.podWhere((pod) => isRunning(pod) && restartsOf(pod) > 0));
    assert.deepEqual([started, ready], [false, false]);
    await on.event(/^Warning Unhealthy: Startup probe failed: /);
    await on.event(/^Normal Killing: Container app failed startup probe, will be restarted$/);
  },

  async "a sidecar's readiness probe does not hold the next container"(on) {
    const initContainers = [on.container("hangs", { ...sidecar, readinessProbe: probe })];
    await on.runPod({ initContainers, containers: [on.container("hangs")] });
    const pod = await on.podWhere((pod) => statusOf(pod).ready === true);
    assert.equal(conditionOf(pod, "Ready").message, "containers with unready status: [proxy]");
    assert.equal(await on.row(pod), "1/2 Running");
  },

  async "a sidecar's startup probe holds the next container, and restarts the sidecar even in a Job"(on) {
    const initContainers = [on.container("hangs", { ...sidecar, startupProbe: probe })];
    await on.runJob({ backoffLimit: 0 }, { initContainers, containers: [on.container("finishes")] });
    const pod = await on.podWhere((pod) => restartsOf(pod, "proxy") > 0);
    assert.deepEqual([phaseOf(pod), stateOf(pod)], ["Pending", "PodInitializing"]);
    assert.equal(conditionOf(pod, "Initialized").message, "containers with incomplete status: [proxy]");
    assert.match(await on.log(pod), /^400 .* is waiting to start: PodInitializing$/);
    await on.holds(async () => (await on.row(pod)) === "0/2 Init:0/1");
    const event = await on.event(/^Normal Killing: Init container proxy failed startup probe$/, nameOf(pod));
    assert.equal(at(event, "involvedObject", "fieldPath"), "spec.initContainers{proxy}");
  },

  async "a Job completes with its main container: the sidecar is stopped, and the log stays"(on) {
    const proxy = on.container("serves", { ...sidecar, startupProbe: probe });
    await on.runJob(
      {},
      { initContainers: [on.container("finishes", { name: "setup" }), proxy], containers: [on.container("finishes")] },
    );
    assert.deepEqual(await jobEnd(on, "Complete"), ["CompletionsReached", 1, 0]);
    const pod = await on.podWhere((pod) => phaseOf(pod) === "Succeeded");
    for (const container of ["setup", "proxy", "app"]) assert.equal(stateOf(pod, container), "Completed 0");
    assert.deepEqual([statusOf(pod, "setup").ready, await on.row(pod)], [true, "0/2 Completed"]);
    assert.match(await on.log(pod, "follow=true"), /^200 .*done/s);
  },

  async "an init container that fails ends a Job's pod before its main container starts"(on) {
    const initContainers = [on.container("crashes", { name: "setup" })];
    await on.runJob({ backoffLimit: 0 }, { initContainers, containers: [on.container("finishes")] });
    const pod = await on.podWhere((pod) => phaseOf(pod) === "Failed");
    assert.deepEqual([stateOf(pod), await on.row(pod)], ["PodInitializing", "0/1 Init:Error"]);
  },

  async "a Job with restartPolicy Never keeps a pod and a log for each try"(on) {
    await on.runJob({ backoffLimit: 1 }, { containers: [on.container("crashes")] });
    assert.deepEqual(await jobEnd(on, "Failed"), ["BackoffLimitExceeded", 0, 2]);
    const pods = await on.pods();
    assert.deepEqual(pods.map(phaseOf), ["Failed", "Failed"]);
    for (const pod of pods) assert.match(await on.log(pod), /^200 .*panic: /s);
  },

  async "a Job with restartPolicy OnFailure counts restarts, and deletes its pod at the limit"(on) {
    await on.runJob({ backoffLimit: 1 }, { restartPolicy: "OnFailure", containers: [on.container("crashes")] });
    assert.deepEqual(await jobEnd(on, "Failed"), ["BackoffLimitExceeded", 0, 1]);
    await on.holds(async () => (await on.pods()).length === 0);
  },

  async "a pod's deadline fails the pod and keeps it"(on) {
    await on.runJob({ backoffLimit: 0 }, { activeDeadlineSeconds: 5, containers: [on.container("hangs")] });
    assert.deepEqual(await jobEnd(on, "Failed"), ["BackoffLimitExceeded", 0, 1]);
    const pod = await on.podWhere((pod) => phaseOf(pod) === "Failed");
    assert.equal(at(pod, "status", "reason"), "DeadlineExceeded");
  },

  async "a Job's deadline deletes its pod"(on) {
    await on.runJob({ activeDeadlineSeconds: 5 }, { containers: [on.container("missing")] });
    assert.deepEqual(await jobEnd(on, "Failed"), ["DeadlineExceeded", 0, 1]);
    await on.holds(async () => (await on.pods()).length === 0);
  },
};
