// Finds what it means for a workload that pods of it are deleted: its rules hold, and it may have none left.

import type { V1PodDisruptionBudget } from "@kubernetes/client-node";
import { at, type Kube, numberAt, textAt } from "../../core/kube/fields.ts";
import { exactName, isEviction, labelsOf, resourceName } from "../../core/kube/kube.ts";
import { counted } from "../../core/text/plural.ts";
import { controllerReference } from "../gitops/claimed-owners.ts";
import { podWorkloadKey } from "../pod-workload.ts";
import { selectorMatches } from "../selectors/matches.ts";
import { type Finding, type Known, outage, risk, touched, unlisted, type Write } from "./finding.ts";
import { findKeeper, isActive, isReady, keepers, listPodsOf } from "./pods.ts";
import { asKnown, type Surroundings } from "./surroundings.ts";

export async function checkLostPods(around: Surroundings): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const write of around.writes.filter(({ found }) => found === undefined))
    findings.push(...(await findOwningWorkload(around, write)));

  const deleted = around.writes.filter(({ object, after }) => resourceName(object) === "pods" && after === null);
  const groups = Map.groupBy(deleted, ({ object, before }) =>
    [object.cluster, object.namespace, podWorkloadKey(before ?? {})].join("/"),
  );
  for (const writes of groups.values()) findings.push(...(await checkWorkload(around, writes)));
  return findings;
}

/** The rules of a workload hold for the writes of its pods and revisions. */
async function findOwningWorkload(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const { object, before } = write;
  if (before === null || !["pods", "replicasets.apps", "controllerrevisions.apps"].includes(resourceName(object)))
    return [];
  if (!keepers.has(textAt(controllerReference(before), "kind"))) return [];

  const { items, gaps } = await findKeeper(around, asKnown(write));
  return [...items.map((workload) => touched(write, workload, { sharesRules: true })), ...unlisted(write, gaps)];
}

/** `writes` delete pods of one workload. */
async function checkWorkload(around: Surroundings, writes: readonly Write[]): Promise<readonly Finding[]> {
  const [first] = writes;
  if (first === undefined) return [];

  const [workload] = (await findKeeper(around, asKnown(first))).items;
  if (workload === undefined || around.writeOf(workload)?.after === null) return [];

  const names = new Set(writes.map(({ object }) => exactName(object)));
  const isLost = ({ live }: Known): boolean => names.has(exactName(live.ref));
  const { items, gaps } = await listPodsOf(around, workload);
  const active = items.filter(isActive);
  const lost = active.filter(isLost);

  const findings = [touched(first, workload, { sharesRules: true }), ...unlisted(first, gaps)];
  const [sample] = lost.filter(isReady);
  if (sample === undefined) return findings;

  const budgets = await around.now(workload.live.ref, ["poddisruptionbudgets.policy"]);
  const own = budgets.items.filter(({ live }) => covers(live.object, sample));
  // The API server makes evictions wait for the budget.
  const isEvicted = writes.every(({ cause }) => isEviction(cause.call));
  if (isEvicted && own.length > 0) return findings;

  const loss = { write: first, workload, count: lost.filter(isReady).length };
  if (!active.some((pod) => isReady(pod) && !isLost(pod))) findings.push(sayNoneLeft(around, loss));
  if (!isEvicted && lost.length === active.length) findings.push(...countAsRestart(around, loss));
  return [...findings, ...own.flatMap((budget) => checkBudget(around, loss, budget)), ...unlisted(first, budgets.gaps)];
}

interface Loss {
  readonly write: Write;
  readonly workload: Known;
  /** Of ready pods. */
  readonly count: number;
}

function covers(budget: Kube<V1PodDisruptionBudget>, pod: Known): boolean {
  return selectorMatches(at(budget, "spec", "selector"), labelsOf(pod.live.object));
}

function sayNoneLeft(around: Surroundings, { write, workload, count }: Loss): Finding {
  const what = count === 1 ? "its only ready one goes" : `all ${count} go at once`;
  return outage(write, `No pod of ${around.title(workload)} is left until new ones are ready: ${what}.`, workload);
}

function countAsRestart(around: Surroundings, { write, workload }: Loss): readonly Finding[] {
  const says = `Every pod of ${around.title(workload)} is replaced.`;
  return [
    touched(write, workload, { sharesRules: true, countsAs: [{ verb: "restart" }] }),
    risk(write, { kind: "all-pods-restart", level: "low", says }, workload),
  ];
}

function checkBudget(around: Surroundings, { write, workload, count }: Loss, found: Known): readonly Finding[] {
  const budget: Kube<V1PodDisruptionBudget> = found.live.object;
  const allowed = numberAt(budget, 0, "status", "disruptionsAllowed");
  if (count <= allowed) return [];

  const limit = allowed === 0 ? "no pod" : counted(allowed, "pod");
  const says = `The disruption budget of ${around.title(workload)} is ignored: it lets ${limit} go, and this deletes ${count}.`;
  return [risk(write, { kind: "pdb-blocks", level: "medium", says }, found)];
}
