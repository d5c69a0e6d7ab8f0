// `unquarantine`: releases a dataset, and resumes the CronJobs that no other quarantine holds.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import { distinctBy } from "../../core/lists.ts";
import { quarantinedAnnotation } from "../../core/records/quality.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { readConsumers, readHeldCronJobs } from "../../features/quality/model/consumers.ts";
import { datasetAnnotation, datasetTarget, isQuarantined, shortName } from "../../features/quality/model/dataset.ts";
import {
  cronJobs,
  type Edit,
  editsDraft,
  heldByAnnotation,
  holdingDatasets,
  holdsAnnotation,
  listText,
  patchCronJobs,
} from "../../features/quality/model/holds.ts";
import { readLive } from "../../kubernetes/live/live.ts";

export const unquarantine = defineChange({
  name: "unquarantine",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: patchCronJobs,
  summary: "Release a dataset from quarantine",
  examples: ["unquarantine orders", "unquarantine reporting/orders because the rows are back"],
  params: { target: datasetTarget },
  typicalPlan: () => ({ write: { object: { kind: cronJobs }, before: { spec: { suspend: true } }, after: {} } }),
  needs: ["clusters"],
  async observe({ clusters }, { target }) {
    // A CronJob that has lost its label is not a dataset, but it may still hold other CronJobs.
    const dataset = await readLive(clusters, target);
    if (isRefusal(dataset)) return dataset;
    // A recreated dataset has lost its list of held CronJobs, but their labels still identify them.
    const [listed, labelled] = await Promise.all([
      readHeldCronJobs(clusters, dataset),
      readConsumers(clusters, dataset),
    ]);
    if (isRefusal(listed)) return listed;
    if (isRefusal(labelled) && listed.length === 0 && !isQuarantined(dataset)) return labelled;
    const all = [...listed, ...(isRefusal(labelled) ? [] : labelled.consumers)];
    const held = distinctBy(all, (consumer) => consumer.ref.uid);
    return { dataset, held: held.filter((consumer) => holdingDatasets(consumer).includes(shortName(dataset.ref))) };
  },
  decide({ dataset, held }) {
    const name = shortName(dataset.ref);
    const isMarked = isQuarantined(dataset) || datasetAnnotation(dataset, holdsAnnotation) !== "";
    if (!isMarked && held.length === 0)
      return refuse(
        "already-so",
        `${name} is not in quarantine.`,
        `To see its gate: \`/ops quality ${typedName(dataset.ref)}\``,
      );
    const consumerEdits = held.map((live): Edit => {
      const otherHolders = listText(holdingDatasets(live).filter((holder) => holder !== name));
      return {
        live,
        annotations: { [heldByAnnotation]: otherHolders },
        ...(otherHolders === null ? { suspend: false } : {}),
      };
    });
    const unmark = { live: dataset, annotations: { [quarantinedAnnotation]: null, [holdsAnnotation]: null } };
    const stillHeld = consumerEdits
      .filter(({ suspend }) => suspend === undefined)
      .map(({ live }) => shortName(live.ref));
    return draft({
      title: `Release ${formatObjectInProse(dataset.ref)} from quarantine`,
      // The dataset comes last, so that if the plan stops halfway, the same command does the rest.
      ...editsDraft([...consumerEdits, ...(isMarked ? [unmark] : [])]),
      undo: {
        kind: "command",
        invocation: { verb: "quarantine", args: { target: fullName(dataset.ref) } },
        says: `Quarantine ${name} again`,
      },
      notes: [
        "The gate opens only if the last validation has passed.",
        ...(consumerEdits.length > stillHeld.length
          ? ["A CronJob that missed its time may start at once, whatever the gate says."]
          : []),
        ...(stillHeld.length === 0 ? [] : [`Still held by another quarantine: ${stillHeld.join(", ")}.`]),
      ],
    });
  },
});
