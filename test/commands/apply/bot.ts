// Plans typed commands with the real parser and Kubernetes adapter, and sends their calls at once, without votes.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { verbs } from "../../../src/commands/index.ts";
import { asClusterName } from "../../../src/core/ids.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { noAppliedReleases } from "../../../src/core/ports/applied-releases.ts";
import type { Ports } from "../../../src/core/ports/index.ts";
import { noPastChanges } from "../../../src/core/ports/past-changes.ts";
import { objectChanges, type Plan } from "../../../src/core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { writeChange } from "../../../src/dispatch/execute/write-change.ts";
import { pickPorts, preparePlan } from "../../../src/dispatch/plan/prepare.ts";
import { openClusters } from "../../../src/integrations/kubernetes/clusters.ts";
import { openManifests } from "../../../src/integrations/yaml/manifests.ts";
import { invoke } from "../../../src/language/parse/invoke.ts";
import { parse } from "../../../src/language/parse/parse.ts";
import { commandContext, plainTextOf } from "../make.ts";

export type Bot = Awaited<ReturnType<typeof openBot>>;

export async function openBot(kubeconfig: string) {
  const manifests = openManifests();
  const access = { kind: "kubeconfig", file: kubeconfig, context: null } as const;
  const clusters = await openClusters({
    clusters: [{ name: asClusterName("one"), environment: "test", isDefault: true, unstablePaths: [], access }],
    clock: systemClock,
    random: randomBytes,
    version: "0.0.0",
    secretTagKey: Buffer.alloc(32, 3),
    log: { debug() {}, info() {}, warn() {}, error() {} },
  });
  const cluster = clusters.get("one") ?? assert.fail("no cluster");
  const deps = { config: { clusters: [] } } as unknown as Parameters<typeof preparePlan>[0];
  const others = { clock: systemClock, pastChanges: noPastChanges, checks: { denies: () => null } };
  let undone: Plan | null = null;
  const appliedReleases = { ...noAppliedReleases, past: async (request) => toPastApply(request, undone) };
  const ports = {
    ...others,
    appliedReleases,
    nameCheck: () => () => true,
    clusters,
    manifests,
    withAffected: async (plan: Plan) => plan,
  } as unknown as Ports;

  async function invoked(text: string, manifest?: JsonObject) {
    const parsed = parse(text, verbs);
    if (isRefusal(parsed)) return parsed;
    const typed = { ...parsed.typed, ...(manifest && { manifest: JSON.stringify(manifest) }) };
    return invoke(clusters, { ...parsed, typed }, { objects: [], cluster: null, namespace: null });
  }

  async function plan(text: string, manifest?: JsonObject, approved?: Plan["changes"]): Promise<Plan | Refusal> {
    const command = await invoked(text, manifest);
    if (isRefusal(command)) return command;
    const context = { ...commandContext, ...(approved && { approved }) };
    return preparePlan(deps, ports, { ...command, commandContext: context, digestKey: "key" });
  }

  /** Returns false if somebody wrote first. It fails unless the stored object is the planned one. */
  async function send({ changes }: Plan): Promise<boolean> {
    for (const change of objectChanges(changes)) {
      const options = { requestId: `r-${randomBytes(4).toString("hex").slice(1)}`, deadlineMs: 10_000 };
      const checkBeforeSend = async () => null;
      const result = await writeChange({ cluster, change, ...options, unstablePaths: [], checkBeforeSend });
      if (result.kind === "stale") return false;
      assert.equal(result.kind, "written", JSON.stringify(result));
      await cluster.finish(change.call, options);
    }
    return true;
  }

  /** Plans again after a controller's write, as the executor does. */
  async function run(text: string, manifest?: JsonObject): Promise<Plan | Refusal> {
    for (let attempt = 1; attempt <= 5; attempt += 1) {
      const planned = await plan(text, manifest);
      if (isRefusal(planned) || (await send(planned))) return planned;
    }
    return assert.fail(`${text}: the object kept changing`);
  }

  function undo(applied: Plan): Promise<Plan | Refusal> {
    undone = applied;
    return run("apply --undo r-4k7m2qx");
  }

  async function diff(manifest: JsonObject): Promise<string> {
    const command = await invoked("diff", manifest);
    assert.ok(!isRefusal(command));
    const { action, args } = command;
    const facts = await action.observe?.(pickPorts(ports, action.needs), args, commandContext);
    return plainTextOf(isRefusal(facts) ? facts : (action.answer?.(facts, args, commandContext) ?? assert.fail()));
  }

  async function close(): Promise<void> {
    await clusters.close();
    await manifests.close();
  }

  return { cluster, plan, run, undo, diff, close };
}

const toPastApply = (request, { applied, changes }) => ({
  request,
  release: { clusterUid: applied.clusterUid, name: applied.name },
  cluster: "one",
  writes: changes,
  later: [],
});

/** What the card or the refusal says about fields. */
export function remarksOf(outcome: Plan | Refusal): string {
  if (isRefusal(outcome)) return `${outcome.code}: ${outcome.message}`;
  const taken = outcome.risks.filter(({ kind }) => kind === "takes-fields").map(({ says }) => says);
  return [...(outcome.highlights ?? []), ...outcome.notes, ...taken].join("\n");
}
