// `quarantine`: closes a dataset's quality gate and suspends the CronJobs that read it.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { listAt } from "../../core/json/json.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import type { Draft } from "../../core/records/plan.ts";
import { quarantinedAnnotation } from "../../core/records/quality.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { plural } from "../../core/text/plural.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { consumerLabel, type DatasetConsumers, readConsumers } from "../../features/quality/model/consumers.ts";
import { datasetTarget, isQuarantined, readDataset, shortName } from "../../features/quality/model/dataset.ts";
import {
  cronJobs,
  type Edit,
  editsDraft,
  heldByAnnotation,
  heldNames,
  holdingDatasets,
  holdsAnnotation,
  isSuspended,
  listText,
  patchCronJobs,
} from "../../features/quality/model/holds.ts";
import type { Live } from "../../kubernetes/live/live.ts";

export const quarantine = defineChange({
  name: "quarantine",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: patchCronJobs,
  summary: "Close a dataset's gate and hold the CronJobs that read it",
  examples: ["quarantine orders", "quarantine reporting/orders because half of the rows are missing"],
  params: { target: datasetTarget },
  typicalPlan: () => ({ write: { object: { kind: cronJobs }, before: {}, after: { spec: { suspend: true } } } }),
  needs: ["clusters"],
  async observe({ clusters }, { target }) {
    const dataset = await readDataset(clusters, target);
    return isRefusal(dataset) ? dataset : readConsumers(clusters, dataset);
  },
  decide: (datasetUse, _args, commandContext) => decide(datasetUse, commandContext),
});

/** Somebody else suspended this consumer, so ending the quarantine must not resume it. */
const isSuspendedByOthers = (consumer: Live): boolean =>
  isSuspended(consumer) && holdingDatasets(consumer).length === 0;
const formatNames = (jobs: readonly Live[]): string => jobs.map(({ ref }) => shortName(ref)).join(", ");

function decide(datasetUse: DatasetConsumers, { requestId, requestedAt }: CommandContext): Draft | Refusal {
  const { dataset, consumers } = datasetUse;
  const [name, isNew] = [shortName(dataset.ref), !isQuarantined(dataset)];
  const toHold = consumers.filter(
    (consumer) =>
      !isSuspendedByOthers(consumer) && !(isSuspended(consumer) && holdingDatasets(consumer).includes(name)),
  );
  const releaseCommand = `/ops unquarantine ${typedName(dataset.ref)}`;
  if (!isNew && toHold.length === 0)
    return refuse("already-so", `${name} is already in quarantine.`, `To release it: \`${releaseCommand}\``);
  const heldList = listText([...heldNames(dataset), ...toHold.map(({ ref }) => shortName(ref))]);
  const day = new Date(requestedAt).toISOString().slice(0, 10);
  const mark = isNew ? { [quarantinedAnnotation]: `${requestId ?? "a request"} of ${day}` } : {};
  // The dataset comes first: if the plan stops halfway, the gate is closed and `unquarantine` finds every held CronJob.
  const edits: Edit[] = [
    ...(isNew || heldList !== listText(heldNames(dataset))
      ? [{ live: dataset, annotations: { ...mark, [holdsAnnotation]: heldList } }]
      : []),
    ...toHold.map((live) => ({
      live,
      suspend: true,
      annotations: { [heldByAnnotation]: listText([...holdingDatasets(live), name]) },
    })),
  ];
  const count = `${toHold.length} ${isNew ? "" : "more "}${plural(toHold.length, "CronJob")}`;
  const invocation = { verb: "unquarantine", args: { target: fullName(dataset.ref) } };
  return draft({
    title: `Quarantine ${formatObjectInProse(dataset.ref)}${toHold.length === 0 ? "" : `, and hold ${count}`}`,
    ...editsDraft(edits),
    undo: isNew
      ? { kind: "command", invocation, says: `Release ${name}` }
      : { kind: "none", because: `only with the whole quarantine: \`${releaseCommand}\`` },
    notes: quarantineNotes(datasetUse),
    highlights: notHeldLines(datasetUse),
  });
}

/** Lists what the quarantine does not stop, so that approvers do not assume more is held than is. */
function notHeldLines({ dataset, consumers, notes }: DatasetConsumers): readonly string[] {
  const running = consumers.filter(({ object }) => listAt(object, "status", "active").length > 0);
  return [
    ...(consumers.length === 0
      ? [`No CronJob has the label ${consumerLabel(dataset.ref)}: ${dataset.ref.namespace}.`]
      : []),
    ...(running.length === 0 ? [] : [`Jobs that run now go on: those of ${formatNames(running)}.`]),
    ...notes,
  ];
}

function quarantineNotes({ consumers }: DatasetConsumers): readonly string[] {
  const suspended = consumers.filter(isSuspendedByOthers);
  return [
    "The data stays as it is, and people can still query it.",
    ...(suspended.length === 0 ? [] : [`Suspended already, and left so by a release: ${formatNames(suspended)}.`]),
  ];
}
