// Tests two laws of the whole command, gathering included, on clusters that are put together from the cases of all causes.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { at, listAt, numberAt, textAt } from "../../src/core/json/json.ts";
import type { KubeObject } from "../../src/core/kube/kube.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { type Diagnosis, diagnose } from "../../src/diagnosis/diagnose.ts";
import type { Facts } from "../../src/diagnosis/facts.ts";
import { render } from "../../src/diagnosis/gather/render.ts";
import { nameOf, type ObjectName, objectKey } from "../../src/diagnosis/object-names.ts";
import { fewRuns } from "../support/property-runs.ts";
import { app, askAbout, factsAbout, inNamespace, type Question } from "./apps.ts";
import { cases } from "./cases/index.ts";
import { type FakeCluster, fakeCluster, kindOf } from "./fake-cluster.ts";
import { crashing, now } from "./objects.ts";

const scenes = cases.flatMap(({ facts, near }) => [facts, near]);

/** Each scene gets a namespace and nodes of its own. */
function clusterOf(chosen: readonly Facts[], forbidden: readonly string[] = []) {
  const moved = chosen.map(({ objects, logs }, index): Pick<Facts, "objects" | "logs"> => {
    const text = JSON.stringify({ objects, logs });
    return JSON.parse(text.replaceAll(/\bshop\b/g, `shop${index}`).replaceAll(/\b(node|uid-of)-/g, `$1-${index}-`));
  });
  const placed = moved
    .flatMap((one) => one.objects)
    .map((one) => (kindOf("", nameOf(one).kind).namespaced ? one : inNamespace("", one)));
  const objects = [...new Map(placed.map((one) => [objectKey(nameOf(one)), one])).values()];
  const questions = objects.filter(
    ({ kind }) => !["Event", "EndpointSlice", "Lease", "Namespace"].includes(String(kind)),
  );
  return { questions, fake: () => fakeCluster(objects, [], { forbidden, logs: moved.flatMap(({ logs }) => logs) }) };
}

const some = fc.array(fc.constantFrom(...scenes), { minLength: 1, maxLength: 4 });
const kinds = [
  "Pod",
  "Event",
  "Service",
  "EndpointSlice",
  "Job",
  "Node",
  "NetworkPolicy",
  "Kafka",
  "Broker",
  "HTTPRoute",
  "APIService",
];

const failing = ({ causes }: Diagnosis) => causes.flatMap((one) => [one, ...one.explains]);

/** More facts may give an object a better cause, or show that nothing needs it. */
function assertWider(wide: Diagnosis, narrow: Diagnosis): void {
  const told = new Set(
    [...failing(wide), ...wide.risks].flatMap(({ object, harmed }) => [object, ...harmed]).map(objectKey),
  );
  const isTold = (one: ObjectName): boolean => told.has(objectKey(one));
  const lost = narrow.causes.filter(
    ({ object, harmed }) => !isTold(object) && !(harmed.length > 0 && harmed.every(isTold)),
  );
  const questions = `${JSON.stringify(narrow.target)} in ${JSON.stringify(wide.target)}`;
  if (wide.unread.length === 0)
    assert.deepEqual(
      lost.map(({ cause }) => cause),
      [],
      questions,
    );
}

async function holdsWider(chosen: readonly Facts[]): Promise<void> {
  const { questions, fake } = clusterOf(chosen);
  const cluster = fake();
  const whole = await askAbout(cluster, null);
  assert.deepEqual(whole.unread, []);
  for (const [namespace, objects] of Map.groupBy(questions, (one) => nameOf(one).namespace)) {
    const wide = namespace === "" ? whole : await askAbout(cluster, namespace);
    assertWider(whole, wide);
    for (const one of objects) {
      const facts = await factsAbout(cluster, one);
      if (!isRefusal(facts)) assertWider(wide, diagnose(facts));
    }
  }
}

test("Guarantee (diagnosis): A wider question finds all that a narrower one finds, or says where it stopped", async () => {
  await fc.assert(fc.property(some, holdsWider), {
    numRuns: scenes.length + fewRuns(200),
    examples: scenes.map((one) => [[one]]),
    endOnFailure: true,
  });
});

const minutesSince = (time: string): number => (now - Date.parse(time)) / 60_000;

/** Knows nothing of the causes: a state that anybody calls unhealthy, for over a quarter of an hour and not for days. */
function isPlainlyUnhealthy(one: KubeObject, all: readonly KubeObject[]): boolean {
  const has = (type: string, status: string, maxMinutes = Number.POSITIVE_INFINITY) =>
    listAt(one, "status", "conditions").some((condition) => {
      const minutes = minutesSince(textAt(condition, "lastTransitionTime"));
      const isCurrent =
        at(condition, "observedGeneration") === undefined && textAt(condition, "reason") !== "Completed";
      return (
        textAt(condition, "type") === type &&
        textAt(condition, "status") === status &&
        minutes > 15 &&
        minutes < maxMinutes &&
        isCurrent
      );
    });
  if (at(one, "metadata", "deletionTimestamp") !== undefined || at(one, "spec", "suspend") === true) return false;
  switch (one.kind) {
    case "Pod":
      return (
        ["Pending", "Running"].includes(textAt(one, "status", "phase")) &&
        (has("Ready", "False") ||
          has("PodScheduled", "False") ||
          listAt(one, "status", "containerStatuses").some((status) =>
            /BackOff$/.test(textAt(status, "state", "waiting", "reason")),
          ))
      );
    case "Job":
      return (
        has("Failed", "True", 24 * 60) && !all.some((other) => at(other, "status", "lastSuccessfulTime") !== undefined)
      );
    case "Node":
      return at(one, "spec", "unschedulable") !== true && (has("Ready", "False") || has("Ready", "Unknown"));
    case "Deployment":
      return has("ReplicaFailure", "True") || (has("Available", "False") && numberAt(one, 1, "spec", "replicas") > 0);
    default:
      return (
        has("Ready", "False") ||
        has("Available", "False") ||
        has("Degraded", "True") ||
        at(one, "status", "phase") === "Failed"
      );
  }
}

async function holdsWell(cluster: FakeCluster, asked: Question): Promise<void> {
  const facts = await factsAbout(cluster, asked);
  if (isRefusal(facts)) return;
  const answer = diagnose(facts);
  const isWell = answer.state === "well";
  assert.ok(
    isWell || !/looks well|"icon":"ok"/.test(JSON.stringify(render(answer, { cluster: "test", isWhole: false }))),
  );
  if (!isWell) return;
  assert.deepEqual([cluster.refused, answer.unread], [[], []]);
  const isAsked = (one: KubeObject) =>
    asked === null ||
    (typeof asked === "string" ? nameOf(one).namespace === asked : objectKey(nameOf(one)) === objectKey(nameOf(asked)));
  const unhealthy = facts.objects.filter((one) => isAsked(one) && isPlainlyUnhealthy(one, facts.objects));
  assert.deepEqual(
    unhealthy.map((one) => objectKey(nameOf(one))),
    [],
    JSON.stringify(answer.target),
  );
}

test("Guarantee (diagnosis): “Well” is said only when nothing that was read is unhealthy and nothing is unread", async () => {
  await fc.assert(
    fc.property(some, fc.subarray(kinds, { maxLength: 2 }), async (chosen, forbidden) => {
      const { questions, fake } = clusterOf(chosen, forbidden);
      for (const asked of [null, ...chosen.map((_, index) => `shop${index}`), ...questions])
        await holdsWell(fake(), asked);
    }),
    { numRuns: scenes.length + fewRuns(200), examples: scenes.map((one) => [[one], []]), endOnFailure: true },
  );
});

const many = (count: number, options: Parameters<typeof app>[1]) =>
  Array.from({ length: count }, (_, index) =>
    app(`app${index}`, { namespace: `team${index % 50}`, ...options }),
  ).flat();

test("of more failing workloads than it looks at closely, it names all and says where it stopped", async () => {
  const { causes, unread } = await askAbout(fakeCluster(many(70, { status: crashing() })), null);
  assert.equal(causes.length, 70);
  assert.deepEqual(unread, ["Only 60 of 70 workloads with unhealthy pods were looked at closely."]);
});

test("a cluster of 5,000 pods costs few requests, finds what fails, and is never called well unread", async () => {
  const healthy = many(250, { replicas: 20 });
  const fake = fakeCluster([...healthy, ...app("broken", { status: crashing() })]);
  assert.equal((await askAbout(fake, null)).causes[0]?.on.name, "broken");
  assert.ok(fake.asked.length <= 26, fake.asked.join(", "));
  const { state, unread } = await askAbout(fakeCluster(healthy), null);
  assert.equal(state, "incomplete");
  assert.match(unread.join(), /Ready pods were not read.*Name a namespace/);
});
