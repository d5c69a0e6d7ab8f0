// Tests what `traffic` shows, what `switch` refuses, and how routes and their metrics are read.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { galleryRoute, galleryService, meshDefinitions, storefront } from "../../demo/cluster/seed/storefront.ts";
import { formatMutualTls } from "../../src/commands/traffic/routing/mutual-tls.ts";
import { emptyView } from "../../src/core/config/cluster-scope.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { watchEndpoints } from "../../src/features/traffic/watch-endpoints.ts";
import { gauge } from "../../src/integrations/prometheus/gauge.ts";
import { splitAt, splitPatch } from "../../src/kubernetes/routes.ts";
import { openVerbHarness, type VerbHarness } from "./harness.ts";

const to = (host: string, subset?: string) => ({ destination: { host, ...(subset && { subset }) }, weight: 1 });
const named = galleryService("named", { version: "v1" });

let bench: VerbHarness;
before(async () => {
  bench = await openVerbHarness({}, [
    ...[...meshDefinitions(), ...storefront("readers"), galleryRoute("half", 50)],
    galleryRoute("three", 0, { route: ["v1", "v2", "v3"].map((subset) => to("gallery", subset)) }),
    galleryRoute("mixed", 0, { route: [to("gallery"), to("gallery", "v3")] }),
    galleryRoute("abroad", 0, { route: [to("gallery"), to("gallery.shop")] }),
    galleryService("argo", { "rollouts-pod-template-hash": "abc" }),
    { ...named, spec: { selector: { version: "v1" }, ports: [{ port: 80, targetPort: "grpc" }] } },
  ]);
});
after(() => bench.close());

async function planned(command: string) {
  const plan = await bench.plan(command);
  assert.ok(!isRefusal(plan), JSON.stringify(plan));
  return plan;
}

test("traffic shows each backend's share, and mutual TLS", async () => {
  assert.match(await bench.read("traffic storefront/gallery"), /1 route.*gallery\/v1 100%, gallery\/v2 0%.*STRICT/s);
  assert.match(await bench.read("traffic"), /5 routes.*v3 33.3%/s);
  assert.match(await bench.read("traffic shop"), /0 routes.*PERMISSIVE by default/s);
});

test("mutual TLS is inherited from the mesh, names exceptions, and is unknown where it can't be read", () => {
  const one = (namespace: string, spec: object) => ({ ref: { namespace, name: "p" }, object: { spec } });
  const listed = (items: object[], whole: (string | null)[] = [null]) => ({ items, whole, gaps: [] }) as never;
  const policies = [
    ...[one("istio-system", { mtls: { mode: "STRICT" } }), one("a", { mtls: { mode: "UNSET" } })],
    one("a", { selector: { matchLabels: { app: "old" } }, portLevelMtls: { 80: { mode: "DISABLE" } } }),
  ];
  const plain = one("a", { host: "db", trafficPolicy: { tls: { mode: "DISABLE" } } });
  assert.match(
    formatMutualTls("a", listed(policies), listed([plain])),
    /STRICT, set by istio-system.*app=old: DISABLE on port 80.*off for calls to db/,
  );
  assert.match(formatMutualTls("a", listed([], ["a"]), listed([])), /unknown/);
});

test("Guarantee (delivery): The bot refuses a traffic switch to a version without ready pods", async () => {
  for (const [command, says] of [
    ["switch storefront/thumbnails version=v3", /No ready pod/],
    ["switch storefront/thumbnails version=v1", /already selects/],
    ["switch storefront/thumbnails colour=green", /has no label colour/],
    ["switch storefront/thumbnails version=v2,a=b", /not a label/],
    ["switch storefront/named version=v2", /no port named grpc/],
    ["switch storefront/argo app=other", /Argo Rollouts controls/],
  ] as const) {
    const plan = await bench.plan(command);
    assert.match(isRefusal(plan) ? plan.message : "planned", says, command);
  }
});

test("Guarantee (delivery): A traffic switch is reported as done only when the EndpointSlices list the new pods and no others", async () => {
  const [goal] = (await planned("switch storefront/thumbnails version=v2")).goals;
  const cluster = bench.ports.clusters.get("production");
  assert.ok(goal?.kind === "endpoints" && cluster !== null);
  const look = async (pods: readonly string[]) => {
    const items = [{ endpoints: pods.map((name) => ({ targetRef: { name } })) }];
    const list: typeof cluster.list = async (query) =>
      query.kind.kind === "EndpointSlice" ? { items, resourceVersion: "1", remaining: 0 } : cluster.list(query);
    return (await watchEndpoints({ ...cluster, list }, goal, { clock: systemClock, signal: AbortSignal.abort() })).kind;
  };
  const all = bench.sample.objects.list("Pod", "storefront").map(({ metadata }) => metadata.name);
  const [blue = [], green = []] = ["v1", "v2"].map((one) => all.filter((name) => name.startsWith(`gallery-${one}`)));
  assert.equal(await look(green), "failed", "the selector is another one");
  const service = bench.sample.objects.get({ kind: "Service", namespace: "storefront", name: "thumbnails" });
  bench.sample.objects.put({ ...service, spec: { ...service.spec, selector: goal.selector } });
  assert.deepEqual(await Promise.all([blue, all, [], green].map(look)), ["aborted", "aborted", "aborted", "reached"]);
});

test("requests are counted for one workload since the step began, and a partial answer is no answer", async () => {
  const served = (values: number[], warnings: string[] = []) => {
    const at = async (query: string) => {
      assert.match(query, /destination_workload="web-v2"\}\[40s\]/);
      return { warnings, series: values.map((value) => ({ samples: [[0, value]] })) };
    };
    const workload = { kind: { kind: "Deployment" }, namespace: "a", name: "web-v2" };
    return gauge({ at, view: emptyView, names: async () => ["istio_requests_total"] } as never).served(
      workload as never,
      {
        fromMs: 0,
        untilMs: 40_500,
      },
    );
  };
  assert.deepEqual(await served([0.5]), { count: 20, errors: 0.5 });
  assert.deepEqual([await served([]), await served([Number.NaN]), await served([0], ["partial"])], [null, null, null]);
});

test("metrics that stopped in the middle of a step are no data", async () => {
  const at = async (query: string) => ({
    warnings: [],
    series: query.includes("[600s]") ? [{ samples: [[0, 0.5]] }] : [],
  });
  const workload = { kind: { kind: "Deployment" }, namespace: "a", name: "web-v2" };
  const stopped = gauge({ at, view: emptyView, names: async () => ["http_requests_total"] } as never);
  assert.equal(await stopped.served(workload as never, { fromMs: 0, untilMs: 600_000 }), null);
});

test("a preview rule keeps its backend, and a gateway's status counts only for the current generation", () => {
  const preview = { backendRefs: [{ name: "new" }] };
  const rules = (old: number, fresh: number) => [
    preview,
    {
      backendRefs: [
        { name: "old", weight: old },
        { name: "new", weight: fresh },
      ],
    },
  ];
  const route = { kind: "HTTPRoute", metadata: { generation: 2 }, spec: { rules: rules(1, 0) } };
  assert.deepEqual(splitPatch(route, "new", splitAt(route, "new", 5)), { spec: { rules: rules(95, 5) } });
});
