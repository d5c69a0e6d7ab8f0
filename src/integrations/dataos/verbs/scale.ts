// `dataos scale`: sets the replicas of a query cluster.

import { costLines, costOfPods, type RequestedResources } from "../../../core/config/prices.ts";
import { type JsonObject, mapAt, numberAt } from "../../../core/json/json.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { podRequestTotal } from "../../../kubernetes/pod-requests.ts";
import { type IntegerParam, isRefusal, type Plan, type Refusal, refuse } from "../../../plugin/index.ts";
import { scalingCrons } from "../cron.ts";
import { type Dataos, dataosChange } from "../define.ts";
import { editSteps } from "../effects.ts";
import { formatRefPhrase, refArgs, refFlags, refParams } from "../ref.ts";
import { replicasPath } from "../resource.ts";
import { replicasText } from "../watch.ts";
import {
  apiKeyNote,
  canonicalRef,
  draftFieldEdit,
  type LoadedResource,
  loadResource,
  noChangeRefusal,
  sizeRisks,
} from "./parts.ts";

const refSpec = { verb: "scale", only: ["cluster"] };

export function replicasParam(summary: string): IntegerParam {
  return { type: "integer", placeholder: "N", summary, max: 100 };
}

/** Pods of a query engine take minutes to start. */
const verifyWithinMs = 10 * minuteMs;

export const scale = dataosChange({
  intent: "scale",
  summary: "Set the replicas of a query cluster",
  examples: ["dataos scale minerva 4 because the dashboards queue", "dataos scale -w public -n minerva --replicas 1"],
  params: {
    ...refParams,
    replicas: replicasParam("how many it gets"),
    currentReplicas: replicasParam("only if it has so many now"),
  },
  normalize: canonicalRef(refSpec),
  async plan(context) {
    const loaded = await loadResource(context, refSpec);
    if (isRefusal(loaded)) return loaded;
    const resize = findResize(loaded, context);
    return isRefusal(resize) ? resize : draftResize(loaded, resize, context);
  },
  ...editSteps,
});

interface ScaleContext {
  readonly args: Readonly<Record<"replicas" | "currentReplicas", number | undefined>>;
  readonly settings: Pick<Dataos, "prices">;
  readonly isPreview: boolean;
}

interface Resize {
  readonly path: readonly string[];
  readonly from: number;
  readonly to: number;
}

function findResize({ ref, live }: LoadedResource, context: ScaleContext): Resize | Refusal {
  const { replicas: to, currentReplicas: expected } = context.args;
  const subject = `The ${formatRefPhrase(ref)}`;
  const flags = refFlags(ref);
  const path = replicasPath(live);
  const detailsHint = `Details: \`/ops dataos details ${flags}\``;
  if (path === null) return refuse(`${subject} has no replicas to set.`, detailsHint);
  const current = numberAt(live, 0, ...path);
  const sizeText = `${subject} has ${replicasText(current)}`;
  if (to === undefined)
    return refuse(`${sizeText}. The new number is missing.`, `Type \`/ops dataos scale ${flags} --replicas N\``);
  const noChange = current === to ? noChangeRefusal(context, `${sizeText} already.`, detailsHint) : null;
  if (noChange !== null) return noChange;
  // The dry run of an undo step happens before the step that it undoes.
  const from = context.isPreview ? (expected ?? current) : current;
  if (from !== (expected ?? from))
    return refuse(
      `${sizeText}, not ${expected}: somebody has changed it.`,
      `To scale it anyway: \`/ops dataos scale ${flags} --replicas ${to}\``,
      "stale-object",
    );
  return { path, from, to };
}

function draftResize(loaded: LoadedResource, { path, from, to }: Resize, context: ScaleContext): Plan | Refusal {
  const { ref, live } = loaded;
  const { prices } = context.settings;
  const edit = draftFieldEdit(loaded, { path, value: to, shown: ["replicas", from, to] });
  if (isRefusal(edit)) return edit;
  const undoArgs = { ...refArgs(ref), replicas: String(from), currentReplicas: String(to) };
  const cronNotes = scalingCrons(live).length === 0 ? [] : ["Its scaling crons override this number when they fire."];
  const cost = costOfPods(replicaRequests(mapAt(live, ...path.slice(0, -1), "resources")), [from, to], prices);
  return {
    ...edit,
    notes: [...cronNotes, apiKeyNote],
    operation: "update",
    replicas: { before: from, after: to },
    title: `Scale the DataOS ${formatRefPhrase(ref)} from ${from} to ${replicasText(to)}`,
    undo: { verb: "scale", args: undoArgs, title: `Scale back to ${from}` },
    risks: sizeRisks(ref.name, from, to),
    verifyWithinMs,
    facts: costLines(cost, context.isPreview ? { isAhead: true } : {}),
  };
}

/** Returns what one replica requests. As in Kubernetes, a limit without a request is the request. */
function replicaRequests(resources: JsonObject): RequestedResources {
  const requests = { ...mapAt(resources, "limits"), ...mapAt(resources, "requests") };
  const requested = (resource: string) =>
    podRequestTotal({ spec: { containers: [{ resources: { requests } }] } }, resource);
  return { cores: requested("cpu"), memoryBytes: requested("memory"), gpus: 0 };
}
