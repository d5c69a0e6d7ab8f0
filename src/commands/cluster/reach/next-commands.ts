// Chooses the buttons under an answer of `reach`: what else the person may have meant, and how to find out more.
import { type KubeObject, type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { ClusterInfo } from "../../../core/ports/clusters.ts";
import type { Choice } from "../../../core/refusal.ts";
import { isTrue } from "../../../kubernetes/health/conditions.ts";
import type { Backends } from "./backends.ts";
import { type Destination, formatDestination } from "./destination.ts";
import type { Located } from "./located.ts";
import { objectName, objectNamespace } from "./reader.ts";
import { tryCommands } from "./try-it.ts";

interface Findings {
  readonly info: ClusterInfo;
  readonly from: ObjectRef;
  readonly callers: readonly KubeObject[];
  readonly to: Destination;
  readonly located: Located;
  readonly found: Backends;
}

const maxAlternatives = 3;
/** Slack's limit for a button's label is 75 characters. */
const maxLabelLength = 60;

export function nextCommands(findings: Findings): readonly Choice[] {
  return [...tryFromPod(findings), ...listAlternatives(findings), ...diagnoseService(findings)];
}

/** `exec` needs a ready pod. */
function tryFromPod({ info, from, callers, located, found }: Findings): readonly Choice[] {
  const pod = callers.find((caller) => isTrue(caller, "Ready"));
  if (pod === undefined || found.port === null) return [];
  const target =
    from.kind.kind === "Job" ? `${from.cluster}:${from.namespace}/pod/${objectName(pod)}` : typedName(from);
  return tryCommands(info, target, { ...found.port, host: located.host ?? found.backends[0]?.address ?? "" });
}

function listAlternatives({ from, to, located, found }: Findings): readonly Choice[] {
  const texts = new Set([
    ...(located.instead ?? []).map((place) => formatDestination({ ...to, place })),
    ...(found.otherPorts ?? []).map((port) => formatDestination({ ...to, ...port })),
  ]);
  texts.delete(formatDestination({ ...to, ...found.port }));
  return [...texts].slice(0, maxAlternatives).map((text) => ({
    label: `Check ${text.length > maxLabelLength ? `…${text.slice(-maxLabelLength)}` : text}`,
    command: `reach ${typedName(from)} ${text}`,
  }));
}

function diagnoseService({ from, located: { callee }, found }: Findings): readonly Choice[] {
  if (
    callee?.kind !== "service" ||
    !found.steps.some(({ title, verdict }) => title === "Endpoints" && verdict === "no")
  )
    return [];
  const target = `${from.cluster}:${objectNamespace(callee.service)}/service/${objectName(callee.service)}`;
  return [{ label: "Why no endpoint?", command: `diagnose ${target}` }];
}
