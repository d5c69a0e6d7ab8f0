// Opens a sample cluster for the tests of what admits and places pods, and reads what the forecast says there.
import assert from "node:assert/strict";
import { after } from "node:test";
import { namespace } from "../../demo/cluster/seed/workload.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { createReader } from "../../src/kubernetes/affected/reader.ts";
import { forecast } from "../../src/kubernetes/forecast/forecast.ts";
import { openVerbHarness } from "../commands/harness.ts";
import { patch } from "./objects.ts";

export const podSpec = (target: string, spec: object): string =>
  patch(target, { spec: { template: { spec } } }, "strategic");

export const withResources = (name: string, resources: object): string =>
  podSpec(`deployment/${name}`, { containers: [{ name, resources }] });

/** A command, or the objects of a manifest. */
type Change = string | readonly object[];

interface View {
  /** The kinds that the policy keeps from the requester. */
  readonly hidden?: readonly string[];
  /** The resources that the cluster does not list. */
  readonly refused?: readonly string[];
}

export async function openStage(objects: readonly object[]) {
  const harness = await openVerbHarness({}, [namespace("lab", {}), ...objects]);
  after(() => harness.close());

  async function plan(change: Change) {
    const planned =
      typeof change === "string"
        ? await harness.plan(change)
        : await harness.plan(
            "apply --force-conflicts",
            JSON.stringify({ apiVersion: "v1", kind: "List", items: change }),
          );
    assert.ok(!isRefusal(planned), JSON.stringify(planned));
    return planned;
  }

  /** `lists` are the resources that the forecast asks the cluster for, each as often as it does. */
  async function look(change: Change, { hidden = [], refused = [] }: View = {}) {
    const { changes } = await plan(change);
    const reader = createReader(harness.ports.clusters);
    const list = async (cluster, kind, place, only) =>
      refused.includes(kind.resource)
        ? [{ cluster, kind, namespace: place, name: "" }]
        : reader.list(cluster, kind, place, only);

    const seen = harness.sample.requests().length;
    const findings = await forecast({ ...reader, list }, changes, {
      mayName: ({ kind }) => !hidden.includes(kind?.kind),
      time: harness.ports.clock.now(),
    });
    // The bot asks for the version by a timer, to see whether the cluster still answers.
    const requests = harness.sample
      .requests()
      .slice(seen)
      .filter(({ query, path }) => !query.has("watch") && path !== "/version");
    const risks = findings.flatMap(({ risk }) => risk ?? []);
    return {
      says: risks.map(({ level, kind, says }) => `${level} ${kind}: ${says}`),
      touched: findings.flatMap(({ affected }) => (affected?.effect === "touch" ? affected.name : [])),
      lists: requests.map(({ path }) => path.split("/").at(-1)),
    };
  }

  const says = async (change: Change, view?: View) => (await look(change, view)).says;
  return {
    sample: harness.sample,
    plan,
    look,
    says,
    expect: async (change: Change, ...expected: readonly string[]) => assert.deepEqual(await says(change), expected),
  };
}
