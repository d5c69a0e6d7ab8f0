// Tries every verb that edits on one owner, with its undo and with its automatic undo.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { parse, stringify } from "yaml";
import { rolloutDefinition } from "../../../demo/cluster/seed/rollouts.ts";
import { applicationOf, manifestPath } from "../../../demo/git/seed.ts";
import { appsNamespace } from "../../../demo/gitops/seed.ts";
import { pressablesOf } from "../../../demo/slack/block-ids.ts";
import type { Message } from "../../../demo/slack/records.ts";
import { verbs } from "../../../src/commands/index.ts";
import { at, numberAt } from "../../../src/core/json/json.ts";
import { undoIfWorseParam } from "../../../src/core/verbs/undo-if-worse.ts";
import { viaParam } from "../../../src/core/verbs/via.ts";
import { approve, requestChange } from "../../support/chat.ts";
import { startCommitRuns, waitFor } from "../../support/commit-runs.ts";
import { installRelease, storedRelease, useFakeHelm } from "../../support/helm-release.ts";
import { startStaging } from "../../support/promotion.ts";
import { isFullRun } from "../../support/property-runs.ts";
import { withFastTime } from "../../support/scenario-steps.ts";
import { ana, ben } from "../../support/test-env.ts";
import { cardSaying, crashOnePod, crashPod, podsOf } from "../../support/undo-if-worse.ts";
import { makeBotAdmin } from "../ways/stage.ts";
import { type Beside, type Row, release, rows, type WorkloadKind, workloadKinds } from "./rows.ts";
import { rowFor, stateIn, type Target, targetOf, workload } from "./workload.ts";

interface Case extends Row, Target {
  readonly verb: string;
  readonly owner: "cluster" | "Helm" | "Git";
}

function typed(one: Case, command: string): string {
  const action = [...verbs.values()].find(({ name }) => command.startsWith(`${name} `));
  const via = one.owner === "Helm" && viaParam in (action?.params ?? {}) ? " --via helm" : "";
  return `${command.replace("NAME", `${command.startsWith("promote") ? "" : "production:"}shop/${targetOf(one)}`)}${via}`;
}

/** A change through Helm or Git takes seconds, so only a full run tries every verb there. */
const mainVerbs = ["set image", "set config"];
for (const verb of mainVerbs) assert.ok(verb in rows, `${verb} has no row`);

/** `kinds.real.ts` tries all kinds. A DaemonSet is tried here too, because the server changes it with each new template. */
const kindsOf = (verb: string, { kinds = workloadKinds }: Row): readonly WorkloadKind[] =>
  verb === "set image" ? ["Deployment", "DaemonSet"] : kinds.slice(0, 1);

export async function testEveryVerb(owner: Case["owner"]): Promise<void> {
  const cases = Object.entries(rows)
    .flatMap(([verb, all]) =>
      all.flatMap((row) => kindsOf(verb, row).map((kind) => ({ ...rowFor(row, kind), verb, owner }))),
    )
    .map((one, index) => ({ ...one, name: `web${index + 10}` }));
  useFakeHelm({ after });
  const staging = await startStaging({ after });
  for (const one of cases.filter(({ verb }) => verb === "promotion"))
    staging.cluster.objects.put(workload(one, { tag: "v2" }));
  staging.cluster.advance(5_000);
  const env = await startCommitRuns({ delivery: "commit", config: staging.config });
  makeBotAdmin(env);
  env.cluster.objects.put(rolloutDefinition);
  await env.start();

  /** Hands the workload to its owner, and resolves when it runs. */
  async function install(one: Case): Promise<void> {
    const { name } = one;
    if (one.beside !== undefined) return installBeside(one, one.beside);
    if (owner === "cluster") env.cluster.objects.put(workload(one));
    if (owner === "Helm") {
      const resources = one.verb === "set resources" && { resources: "{{ toJson .Values.resources }}" };
      const more = { env: "{{ toJson .Values.env }}", ...resources };
      const objects = [workload(one, { tag: "{{ .Values.tag }}", replicas: "{{ toJson .Values.replicas }}", more })];
      // One row adds the first variable, and the other removes one of two.
      const defaults = { tag: "v1", replicas: 2, env: one.first === undefined ? [] : [{ name: "MODE", value: "web" }] };
      installRelease(env, {
        name,
        namespace: "shop",
        objects,
        defaults: { ...defaults, ...(resources && { resources: {} }) },
      });
    }
    if (owner === "Git") {
      env.repository.push("main", { [manifestPath(name)]: stringify(workload(one)) });
      env.cluster.objects.put(applicationOf(name, "automated"));
      await env.settled(name);
    }
    await waitFor("its pods", () => isRunning(one));
    await env.idle();
  }

  async function installBeside(one: Case, { make, value }: Beside): Promise<void> {
    const { name } = one;
    env.cluster.objects.put(workload(one));
    if (owner === "cluster") env.cluster.objects.put(make(name, value));
    const objects = [make(name, "{{ toJson .Values.value }}")];
    if (owner === "Helm") installRelease(env, { name, namespace: "shop", objects, defaults: { value } });
    if (owner === "Git") {
      env.repository.push("main", { [manifestPath(name)]: stringify(make(name, value)) });
      env.cluster.objects.put(applicationOf(name, "automated"));
      await env.settled(name);
    }
    await waitFor("its pods", () => isRunning(one));
    await env.idle();
  }

  const liveOf = ({ name, kind }: Case) => env.cluster.objects.get({ kind, namespace: "shop", name });

  function isRunning(one: Case): boolean {
    const count = (field: string): number => numberAt(liveOf(one), 0, "status", field);
    if (one.kind !== "DaemonSet") return count("availableReplicas") === 2;
    return count("numberAvailable") > 0 && count("numberAvailable") === count("desiredNumberScheduled");
  }

  function statesOf(one: Case) {
    const declared = {
      cluster: () => liveOf(one),
      Helm: () => parse(storedRelease(env, "shop", one.name).manifest),
      Git: () => parse(env.repository.read("main", manifestPath(one.name)) ?? ""),
    };
    if (one.beside !== undefined) {
      const { make, value, path } = one.beside;
      const live = env.cluster.objects.get({
        kind: String(make(one.name, value).kind),
        namespace: "shop",
        name: one.name,
      });
      const source = owner === "cluster" ? live : declared[owner]();
      return { cluster: String(at(live, ...path)), owner: String(at(source, ...path)) };
    }
    return { cluster: stateIn(liveOf(one)), owner: stateIn(declared[owner]()) };
  }

  /** One pod among many that are well is no sure harm. */
  function crashPods({ name, kind }: Case): void {
    if (kind !== "DaemonSet") crashOnePod(env, name);
    else for (const pod of podsOf(env, name)) crashPod(env, pod);
  }

  async function run(command: string): Promise<Message> {
    const card = await requestChange(env, ana, command);
    await approve(env, ben, card);
    assert.match(await cardSaying(env, card, /done and verified|failed|not confirmed/i), /done and verified/i);
    return env.slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card;
  }

  for (const one of cases.filter(({ verb }) => isFullRun || owner === "cluster" || mainVerbs.includes(verb)))
    test(`${one.command} on a ${one.kind}, and its undo, where the owner is ${owner}`, async (t) => {
      await install(one);
      // Each app that stays costs the fake Argo CD time in every round.
      if (owner === "Git")
        t.after(() => env.cluster.objects.delete({ kind: "Application", namespace: appsNamespace, name: one.name }));
      if (one.first !== undefined) await run(typed(one, one.first));
      const before = statesOf(one);
      const card = await run(typed(one, one.command));
      const isKept = owner === "Helm" && one.isNeverByHelm;
      assert.deepEqual(statesOf(one), { cluster: one.gives, owner: isKept ? before.owner : one.gives });
      const undo = pressablesOf(card.blocks).find(({ label }) => label === "Plan the undo");
      if (one.hasNoUndo) return assert.equal(undo, undefined);
      await run(undo?.value.replace(" --dry-run", "") ?? assert.fail("the card offers no undo"));
      assert.deepEqual(statesOf(one), before);
      if (!(undoIfWorseParam in (verbs.get(one.verb)?.params ?? {}))) return;

      await t.test("and with --undo-if-worse", async () => {
        const watched = await run(`${typed(one, one.command)} --undo-if-worse`);
        assert.deepEqual(statesOf(one), { cluster: one.gives, owner: one.gives });
        crashPods(one);
        await withFastTime(env.clock, cardSaying(env, watched, /Undone and verified by r-/));
        assert.deepEqual(statesOf(one), before);
      });
    });

  if (owner !== "Git") return;
  test("while Git is ahead, the undo of a Rollout returns to the revision that runs", async () => {
    const row = cases.find(({ verb }) => verb === "undo") ?? assert.fail();
    const one = { ...row, name: "ahead" };
    await install(one);
    await run(typed(one, release));
    const letArgoGo = await env.holdArgo();
    env.repository.push("main", { [manifestPath(one.name)]: stringify(workload(one, { tag: "v3" })) });
    const done = run(typed(one, one.command));
    await waitFor("the commit", () => statesOf(one).owner !== "v3 x2");
    letArgoGo();
    await done;
    assert.deepEqual(statesOf(one), { cluster: "v2 x2", owner: "v2 x2" });
  });
}
