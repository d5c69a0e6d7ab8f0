// Renders the problems in the answer of `status`: one line for each, then the next steps.
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import { foldParts } from "../../../core/messages/folded.ts";
import { type Button, bold, code, type Piece } from "../../../core/messages/message.ts";
import type { OverviewScope, UnhealthyPod, WorkloadRow } from "../../../core/ports/clusters.ts";
import { counted } from "../../../core/text/plural.ts";
import { formatKubectlAge } from "../../../core/time/format-age.ts";
import { shortImage } from "../../../kubernetes/images.ts";
import type { FailedRun } from "./status-runs.ts";

interface Problems {
  readonly cluster: string;
  readonly scope: OverviewScope;
  readonly bad: readonly WorkloadRow[];
  readonly failed: readonly FailedRun[];
  readonly pods: readonly UnhealthyPod[];
  /** False if the only unhealthy pods are leftovers that have ended. */
  readonly isUnwell: boolean;
}

/** How many workloads and runs get a line, and how many pods are listed. The rest are counted. */
export const maxExplained = 5;
const maxListedPods = 10;
/** The capacity of one overflow menu. */
const maxInMenu = 5;

export const formatImages = (row: WorkloadRow): string => row.images.map(shortImage).join(", ");

export function problemParts(problems: Problems): readonly Piece[] {
  const { scope, pods } = problems;
  const [bad, failed] = [problems.bad.slice(0, maxExplained), problems.failed.slice(0, maxExplained)];
  const { explained = [], others = [] } = Object.groupBy(pods, (pod) =>
    [...bad, ...failed].some(({ object }) => belongsTo(pod, object)) ? "explained" : "others",
  );
  const moreFailed = problems.failed.length - failed.length;
  return [
    ...bad.flatMap((row) => workloadLine(row, pods, scope.kind === "workload")),
    ...failed.map(({ object, statusText }) =>
      warning([code(`${object.namespace}/${object.kind.singular}/${object.name}`), ` ${statusText}`]),
    ),
    ...(moreFailed > 0 ? [{ kind: "small", text: [`and ${moreFailed} more that failed`] } as const] : []),
    ...podLines(others),
    ...(problems.isUnwell ? [nextSteps(problems)] : []),
    ...foldParts(`${counted(explained.length, "pod")} in trouble`, podLines(explained)),
  ];
}

const warning = (text: Extract<Piece, { kind: "text" }>["text"]): Piece => ({ kind: "text", icon: "warn", text });

function belongsTo(pod: UnhealthyPod, { kind, namespace, name }: ObjectRef): boolean {
  if (pod.namespace !== namespace) return false;
  // A CronJob names its Jobs after the minute of their start.
  if (kind.kind === "CronJob") return pod.workload.replace(/-\d+$/, "") === `Job/${name}`;
  return pod.workload === `${kind.kind}/${name}`;
}

/** `isInHeading` means that the heading already shows the workload's name, health, images and count. */
function workloadLine(row: WorkloadRow, pods: readonly UnhealthyPod[], isInHeading: boolean): readonly Piece[] {
  const { object, statusText } = row;
  const workloadPods = pods.filter((pod) => belongsTo(pod, object));
  const reasons = [...Map.groupBy(workloadPods, (pod) => pod.reason)].map(
    ([reason, { length }]) => `${counted(length, "pod")}: ${reason}`,
  );
  const ready = `${row.ready} of ${row.desired} ready`;
  const why = [
    ...(reasons.length === 0 ? [] : [reasons.join(", ")]),
    ...(statusText === ready ? [] : [statusText]),
  ].join(" · ");
  if (isInHeading) return why === "" ? [] : [warning([why])];
  const kind = object.kind.shortNames[0] ?? object.kind.singular;
  const facts = [...(why.includes(ready) ? [] : [ready]), formatImages(row)].filter((fact) => fact !== "");
  return [
    warning([
      code(`${object.namespace}/${kind}/${object.name}`),
      " ",
      bold(row.health),
      ...facts.map((fact) => ` · ${fact}`),
    ]),
    ...(why === "" ? [] : [{ kind: "small", text: [why] } as const]),
  ];
}

function podLines(pods: readonly UnhealthyPod[]): readonly Piece[] {
  const lines = pods.slice(0, maxListedPods).map(
    (pod): Piece => ({
      kind: "text",
      text: [
        code(`${pod.namespace}/${pod.name}`),
        ` ${pod.reason}, ${counted(pod.restarts, "restart")}, for ${formatKubectlAge(pod.sinceMs)}`,
      ],
    }),
  );
  const more = pods.length - lines.length;
  return more === 0 ? lines : [...lines, { kind: "small", text: [`and ${counted(more, "more pod")} in trouble`] }];
}

export function podTable(pods: readonly UnhealthyPod[]): readonly Piece[] {
  const rows = pods
    .slice(0, maxListedPods)
    .map((pod) => [pod.name, pod.reason, String(pod.restarts), formatKubectlAge(pod.sinceMs)]);
  return rows.length === 0 ? [] : [{ kind: "table", columns: ["POD", "REASON", "RESTARTS", "SINCE"], rows }];
}

const button = (label: string, value: string): Button => ({ action: "run-command", label: label.slice(0, 70), value });

/** “Why?” diagnoses the one thing that is wrong, or else the whole scope. */
function nextSteps({ cluster, scope, bad, failed, pods }: Problems): Piece {
  const objects = [...bad, ...failed].map(({ object }) => object);
  const [first] = objects;
  const isSingle = first !== undefined && objects.length === 1 && pods.every((pod) => belongsTo(pod, first));
  const singleObject = scope.kind === "workload" ? scope.object : isSingle ? first : null;
  const place = `${cluster}:${scope.kind === "namespace" ? `${scope.namespace}/` : ""}`;
  const why: Button = {
    ...button("Why?", `diagnose ${singleObject === null ? place : fullName(singleObject)}`),
    style: "primary",
  };
  if (singleObject === null) {
    const more = objects
      .slice(0, maxInMenu)
      .map((object) => button(`Diagnose ${object.name}`, `diagnose ${fullName(object)}`));
    return { kind: "buttons", buttons: [why], more };
  }
  const isFailing = bad.some(({ health }) => health === "stuck" || health === "degraded" || pods.length > 0);
  if (!isFailing) return { kind: "buttons", buttons: [why] };
  const name =
    singleObject.kind.kind === "Rollout"
      ? fullName(singleObject)
      : `${cluster}:${singleObject.namespace}/${singleObject.name}`;
  return {
    kind: "buttons",
    buttons: [why, button(`Log of ${singleObject.name}`, `logs ${name}`)],
    more: [
      button(`History of ${singleObject.name}`, `history ${name}`),
      button(`Plan a rollback of ${singleObject.name}`, `rollback ${name} --dry-run`),
    ],
  };
}
