// Seeds the data team's last week: two datasets with nightly validations, and last night's failed load.

import { dayMs, hourMs, minuteMs } from "../../src/core/time/duration.ts";
import { asObject, type JsonObject } from "../cluster/json.ts";
import { apiTime } from "../cluster/object.ts";
import type { ObjectAccess } from "../cluster/objects.ts";
import { cronJob, namespace as namespaceOf } from "../cluster/seed/workload.ts";
import { DEMO_ACCOUNT } from "../runbooks.ts";
import { clusterGroup } from "../sign-in/section.ts";
import { putEndedJob } from "./ended-job.ts";

const namespace = "reporting";
const nights = 7;
/** Dev, once he has signed in. Other engineers can't read what `data` runs. */
const dataEngineer = "acme:dev@acme-robotics.example";

function scheduled(name: string, schedule: string, labels: Record<string, string>): JsonObject {
  const image = `registry.acme.example/reporting/${name}:v1.4.0`;
  const made = cronJob({ namespace, name, image, labels, restartPolicy: "Never" }, schedule);
  const spec = asObject(made.spec);
  asObject(asObject(spec.jobTemplate).spec).backoffLimit = 0;
  return { ...made, spec: { ...spec, successfulJobsHistoryLimit: nights } };
}

function readers(where: string, subjects: readonly (readonly [kind: string, name: string])[]): JsonObject {
  const apiGroup = "rbac.authorization.k8s.io";
  return {
    apiVersion: `${apiGroup}/v1`,
    kind: "RoleBinding",
    metadata: { name: "data-readers", namespace: where },
    roleRef: { apiGroup, kind: "ClusterRole", name: "acme:reader" },
    subjects: subjects.map(([kind, name]) => ({ apiGroup, kind, name })),
  };
}

export function seedQuality(objects: ObjectAccess, nowMs: number): void {
  objects.put(namespaceOf(namespace, { environment: "production", team: "data-platform" }));
  objects.put(readers("data", [["User", dataEngineer]]));
  objects.put(
    readers(namespace, [
      ["Group", clusterGroup("engineers")],
      ["User", DEMO_ACCOUNT],
    ]),
  );
  objects.put(scheduled("revenue-report", "0 6 * * *", { "consumes.countersign.dev/orders": namespace }));
  // The last 03:00 in UTC at which all had ended by now.
  const lastNight = nowMs - 60_000 - ((nowMs - 60_000 - 3 * hourMs) % dayMs);
  const load = { kind: "CronJob", namespace: "data", name: "nightly-load" };
  const loadedAt = lastNight - 45 * minuteMs;
  const times = { lastScheduleTime: apiTime(loadedAt), lastSuccessfulTime: apiTime(loadedAt - dayMs) };
  putEndedJob(objects, objects.editStatus(load, times, "kube-controller-manager"), loadedAt, 1);
  for (const [name, format] of [
    ["orders", "great-expectations"],
    ["customers", "dbt"],
  ] as const) {
    const dataset = objects.put(scheduled(name, "0 3 * * *", { "countersign.dev/quality": format }));
    for (let night = 0; night < nights; night++)
      putEndedJob(objects, dataset, lastNight - night * dayMs, name === "orders" && night === 0 ? 1 : 0);
    objects.editStatus(
      { kind: "CronJob", namespace, name },
      { lastScheduleTime: apiTime(lastNight) },
      "kube-controller-manager",
    );
  }
}
