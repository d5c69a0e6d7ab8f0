// Tests that each executed change is annotated in Grafana once, and only after it is recorded.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { fakeGrafana } from "../../../demo/fakes/grafana/fake.ts";
import { emptyScope } from "../../../src/core/config/cluster-scope.ts";
import type { ExecutedChange } from "../../../src/core/ports/change-marks.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { markChange } from "../../../src/dispatch/execute/mark-change.ts";
import { system } from "../../../src/integrations/grafana/system.ts";
import { manualClock, requestId, sampleRequest, silent, temporaryStore } from "../../store/samples.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";

const change: ExecutedChange = {
  request: requestId("1"),
  verb: "restart",
  title: "Restart <b>checkout</b>",
  startedAt: 1_000,
  endedAt: 2_000,
  by: "Requested by Ana.",
  places: ["production", "shop", "checkout", "shop"],
};
const going = new AbortController().signal;

async function opened(t: TestContext) {
  const api = await serveFake(t, fakeGrafana());
  const { marks } = portOf(t, system, api, { settings: { annotations: true } });
  assert.ok(marks !== null);
  return { api, marks };
}

test("Guarantee (execution): A change is annotated only once in Grafana, even if Grafana's response is lost", async (t) => {
  const { api, marks } = await opened(t);
  api.failNext("POST", "cut-before");
  assert.ok(isRefusal(await marks.mark(change, going)));
  assert.equal(api.annotations.length, 0);
  api.failNext("POST", "cut-after");
  assert.ok(isRefusal(await marks.mark(change, going)));
  for (let times = 0; times < 3; times += 1) assert.equal(await marks.mark(change, going), null);
  assert.deepEqual(api.annotations, [
    {
      time: 1_000,
      timeEnd: 2_000,
      tags: ["countersign", `request:${change.request}`, "restart", ...new Set(change.places)],
      text: `Restart &lt;b&gt;checkout&lt;/b&gt; (${change.request}). Requested by Ana.`,
    },
  ]);
});

for (const status of [401, 403, 404, 429, 503])
  test(`an annotation that is answered with ${status} is a refusal, not a mark`, async (t) => {
    const { api, marks } = await opened(t);
    for (const method of ["GET", "POST"]) {
      api.failNext(method, { status, body: { message: "no" } });
      assert.ok(isRefusal(await marks.mark(change, going)), method);
    }
    assert.equal(api.annotations.length, 0);
  });

test("Guarantee (execution): Nothing is annotated in Grafana before the change is recorded as verified", async (t) => {
  const { api, marks } = await opened(t);
  const clock = manualClock();
  const store = await temporaryStore(t, { clock });
  const clusterScope = { ...emptyScope, aliases: { "dev-eu-1": "dev", stage: "staging" } };
  const server = {
    name: "grafana",
    key: "grafana",
    title: "Grafana",
    clusters: [],
    port: null,
    clusterScope,
    marks,
  };
  const systems = { instances: () => [], logs: () => [], signals: () => [], pages: () => [], marks: () => [server] };
  const deps = { store, clock, log: silent, systems, effects: { get: () => null } };
  const request = sampleRequest();
  const job = { id: "mark:1", kind: "mark", request: request.id, dueAt: clock.now() } as const;
  const stored = async (next: Request) => store.transact((tx) => tx.requests.replace(next, next.revision - 1));
  const { revision } = request;
  await store.transact((tx) => tx.requests.insert(request));
  for (const [index, state] of (["executing", "verifying", "unconfirmed"] as const).entries()) {
    assert.ok(await stored({ ...request, revision: revision + index + 1, state, endedAt: clock.now() }));
    assert.equal(await markChange(deps, job, going), undefined);
  }
  assert.equal(api.calls.length, 0);
  assert.ok(await stored({ ...request, revision: revision + 4, state: "done", endedAt: clock.now() }));
  api.failNext("GET", { status: 503 });
  assert.deepEqual(await markChange(deps, job, going), { againAt: clock.now() + 300_000 });
  assert.equal(await markChange(deps, job, going), undefined);
  assert.equal(api.annotations.length, 1);
  assert.match(JSON.stringify(api.annotations), /^(?!.*"stage").*"dev".*"dev-eu-1"/);
});

test("an own dashboard for workloads comes before the mixin's; a uid that Grafana does not know is named", async (t) => {
  const api = await serveFake(t, fakeGrafana());
  const place = { namespace: "shop", object: { kind: "Deployment", name: "a&b" }, fromMs: 1, untilMs: 2 };
  const own = portOf(t, system, api, { settings: { annotations: false, workloadDashboard: "orders" } });
  assert.equal(own.marks, null);
  assert.equal(own.about(place), null, "nothing is known before it was asked");
  assert.equal(await own.look(), null);
  const found = own.about(place);
  assert.ok(found !== null);
  assert.equal(
    own.page(found, place, own.view),
    `${api.url}/d/orders?from=1&to=2&var-namespace=shop&var-type=deployment&var-workload=a%26b`,
  );
  api.failNext("GET", { status: 503 });
  assert.ok(isRefusal(await own.look()));
  assert.equal(own.about(place), null, "a Grafana that is away is not linked to");
  const lost = await portOf(t, system, api, { settings: { annotations: false, workloadDashboard: "gone" } }).look();
  assert.match(lost?.message ?? "", /Grafana shows no dashboard with the uid gone/);
});
