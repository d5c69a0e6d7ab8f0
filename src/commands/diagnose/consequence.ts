// Adds to a root cause its effects on other objects, along the path to the target of the diagnosis.
import { type Cause, layers } from "./cause.ts";
import type { Finding } from "./finding.ts";
import { keyOf } from "./named.ts";
import { type Ranked, resultPreface, seenFailing } from "./rank.ts";
import type { World } from "./world.ts";

/** These kinds fail whenever the workload behind them does, so that is not worth reporting. */
const entrances = ["Service", "Ingress"];

/** A sentence about pods does not name their workload. */
const workloads = ["Deployment", "StatefulSet", "DaemonSet", "Rollout", "Job", "CronJob", "Pod"];

/** Slack shows three lines of evidence. */
const lastShown = 2;

/** `root.explains` must hold only what concerns the target. */
export function withConsequence(world: World, causes: readonly Cause[], root: Ranked): Ranked {
  const { target } = world;
  if (target === null || root.explains.length === 0) return root;
  if (root.evidence.some(({ says }) => says.startsWith(resultPreface))) return root;
  const depthOf = ({ cause }: Finding): number =>
    layers.indexOf(causes.find(({ slug }) => slug === cause)?.layer ?? "signal");
  const elsewhere = root.explains
    .toSorted((a, b) => depthOf(a) - depthOf(b))
    .map((effect) => ({ effect, on: seenFailing(world, effect) }))
    .filter(({ on }) => keyOf(on) !== keyOf(root.on) && !entrances.includes(on.kind));
  const [first] = elsewhere;
  if (first === undefined) return root;
  const last =
    elsewhere.find(({ on }) => keyOf(on) === keyOf(target)) ??
    elsewhere.find(({ on }) => keyOf(on) !== keyOf(first.on)) ??
    first;
  const clauses = [...new Set([first, last])].map(
    ({ effect, on }) =>
      `${workloads.includes(on.kind) && !effect.says.includes(on.name) ? `in ${on.name}, ` : ""}${asClause(effect)}`,
  );
  const said = { says: `${resultPreface}${clauses.join("; ")}.`, weight: 0 };
  return { ...root, evidence: root.evidence.toSpliced(lastShown, 0, said) };
}

const asClause = ({ says, object }: Finding): string =>
  says.startsWith(object.kind) || /^(?:Kubernetes|Helm|Spark)\b/.test(says)
    ? says
    : `${says.charAt(0).toLowerCase()}${says.slice(1)}`;
