// F22: one fault of each kind at each call of a release, from its last vote to its end. Each run must end whole.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Fault } from "../../demo/cluster/faults.ts";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { applySteps, goodImage, service } from "../support/applied.ts";
import { approve, idOf, oneApproval } from "../support/chat.ts";
import { advanceUntil, webhookTimeout } from "../support/cluster-faults.ts";
import { configMap, user } from "../support/config-maps.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { errorsOf, faultOnce, writesFor } from "../support/scenario-steps.ts";
import { ben, startTestEnv } from "../support/test-env.ts";
import { givenSeed } from "./history/random.ts";
import { isFullSize } from "./history/size.ts";

const config = (text: string) => `${oneApproval(text)}limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }\n`;
const testEnv = await startTestEnv({ after }, { config });
const { cluster } = testEnv;
const clock = new JumpClock("idle");
await testEnv.startBot({ clock, pace: noRateLimit });
const { request } = applySteps(testEnv);

const isCall = ({ query }: RequestEntry): boolean => !query.has("watch");
const reachesWebhooks = ({ method, path }: RequestEntry): boolean => method !== "GET" && !path.endsWith("reviews");

const faults: readonly (readonly [string, Fault, (call: RequestEntry) => boolean])[] = [
  ["a 429", { status: 429, retryAfter: 15 }, isCall],
  ["a 500", { status: 500 }, isCall],
  ["a 503", { status: 503 }, isCall],
  ["a connection that is cut before the call", { reset: true }, isCall],
  ["a connection that is cut before the answer", { dropReplyAfterEffect: true }, isCall],
  ["a webhook that times out", webhookTimeout, reachesWebhooks],
];

let runs = 0;

/** Two objects are there already, with fields of another manager, and three are new. */
function nextRelease() {
  runs += 1;
  const name = `run-${runs}`;
  const workload = (stage: string) => {
    const object = user(name, { container: { image: goodImage } });
    return { ...object, metadata: { ...object.metadata, labels: { stage } } };
  };
  cluster.objects.put(configMap(`${name}-old`, { value: "1" }), "editor");
  cluster.objects.put(workload("old"), "editor");

  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace: "shop" } };
  const settings = [configMap(`${name}-old`, { value: "2" }), configMap(`${name}-new`, { value: "2" })];
  return [account, ...settings, service(name, null), workload("new")];
}

/** `isMet` is false if the release has fewer such calls. */
async function releaseWith(fault: Fault, counts: (call: RequestEntry) => boolean, position: number) {
  const card = await request(nextRelease(), "--conflicts take");
  await testEnv.idle();
  cluster.forgetRequests();

  let [seen, met]: [number, string | null] = [0, null];
  faultOnce(
    cluster,
    (call) => {
      if (!counts(call) || seen++ !== position) return false;
      met = `${call.method} ${call.path}?${call.query}`;
      return true;
    },
    fault,
  );
  await approve(testEnv, ben, card);
  const ends = /(verified|failed|not confirmed|must look|is replaced|waits to be approved) \(r-/;
  const end = await advanceUntil({ testEnv, clock }, card, ends);
  cluster.clearFaults();

  // The patch that takes fields over changes none.
  const landed = writesFor(cluster, idOf(card)).filter(({ done, body }) => done && !body.includes("managedFields"));
  const paths = landed.map(({ path }) => path);
  const isWhole = /is done and verified/.test(end) && paths.length === 5 && new Set(paths).size === 5;
  return { isMet: met !== null, problem: isWhole ? null : `call ${position}, ${met}: ${paths.length} writes. ${end}` };
}

for (const [index, [name, fault, counts]] of faults.entries())
  test(`Guarantee (execution): After ${name} at any call, a release ends whole, with no second write or vote`, async (t) => {
    // In miniature, the kinds of fault share the calls among them.
    const [first, step] = isFullSize ? [0, 1] : [(index + givenSeed()) % faults.length, faults.length];
    const ends = [await releaseWith(fault, counts, first)];
    while (ends.at(-1)?.isMet) ends.push(await releaseWith(fault, counts, first + ends.length * step));

    t.diagnostic(`${ends.length} runs`);
    assert.deepEqual(
      ends.flatMap(({ problem }) => problem ?? []),
      [],
    );
    assert.ok(ends.length * step > 10, "each object has at least a dry run and a write");
    assert.deepEqual(errorsOf(testEnv), []);
  });
