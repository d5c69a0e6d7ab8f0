// A fake Grafana with the dashboards of kubernetes-mixin and a few of the sample shop. It stores annotations.
import type { Json } from "../../../src/core/json/json.ts";
import { isJsonObject, listAt } from "../../../src/core/json/json.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";

interface Shown {
  readonly uid: string;
  readonly title: string;
  readonly tags: readonly string[];
  /** Absent outside of any folder. */
  readonly folderTitle?: string;
}

const mixin = ["Namespace (Workloads)", "Pod", "Workload"].map((name, index) => ({
  uid: `mixin-${index + 1}`,
  title: `Kubernetes / Compute Resources / ${name}`,
  tags: ["kubernetes-mixin"],
  folderTitle: "Kubernetes",
}));
const dashboards: readonly Shown[] = [
  { uid: "orders", title: "Checkout: orders & payments", tags: ["shop"], folderTitle: "Shop" },
  ...mixin,
  { uid: "latency", title: "Search latency", tags: ["shop"] },
];

export interface GrafanaState {
  /** The posted annotations, unchanged. */
  readonly annotations: readonly Json[];
}

export function fakeGrafana(): FakeSystem<{ readonly annotations: boolean }> & GrafanaState {
  const annotations: Json[] = [];
  return {
    settings: { annotations: true },
    annotations,
    answer: (call) => (call.path === "/api/annotations" ? annotated(annotations, call) : answer(call)),
  };
}

function answer({ path, query }: FakeSystemCall): FakeSystemAnswer {
  const uid = /^\/(?:api\/dashboards\/uid|d)\/([^/]+)$/.exec(path)?.[1];
  if (uid !== undefined) {
    const dashboard = dashboards.find((one) => one.uid === uid);
    if (dashboard === undefined) return { status: 404, body: { message: "Dashboard not found" } };
    return path.startsWith("/d/")
      ? { status: 200, text: `Grafana shows “${dashboard.title}” here.` }
      : { status: 200, body: { meta: { folderTitle: dashboard.folderTitle ?? "General" }, dashboard } };
  }
  if (path !== "/api/search") return { status: 404, body: { message: "Not found" } };
  const words = (query.get("query") ?? "").toLowerCase();
  const tags = query.getAll("tag");
  const found = dashboards
    .filter((one) => one.title.toLowerCase().includes(words) && tags.every((tag) => one.tags.includes(tag)))
    .slice(0, Number(query.get("limit") ?? 1_000));
  return { status: 200, body: found.map((one) => ({ ...one, type: "dash-db", url: `/d/${one.uid}/x` })) };
}

function annotated(kept: Json[], { method, query, body }: FakeSystemCall): FakeSystemAnswer {
  if (method === "GET") {
    const tags = query.getAll("tags");
    const found = kept.filter((one) => tags.every((tag) => listAt(one, "tags").includes(tag)));
    return { status: 200, body: found.slice(0, Number(query.get("limit") ?? 100)) };
  }
  const given = body as Json;
  if (!isJsonObject(given) || typeof given.text !== "string" || given.text === "")
    return { status: 400, body: { message: "Failed to save annotation" } };
  kept.push(given);
  return { status: 200, body: { message: "Annotation added", id: kept.length } };
}
