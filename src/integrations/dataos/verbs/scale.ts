// `dataos scale`: sets the replicas of a query cluster.

import { costLines, costOfPods, type RequestedResources } from "../../../core/config/prices.ts";
import { type JsonObject, mapAt, numberAt } from "../../../core/json/json.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { parsedFlag, wholeNumber } from "../../../core/verbs/params.ts";
import { podRequestTotal } from "../../../kubernetes/pod-requests.ts";
import { scalingCrons } from "../cron.ts";
import { formatRefPhrase, refArgs, refFlags, refParams } from "../ref.ts";
import { replicasPath } from "../resource.ts";
import { system } from "../system.ts";
import { replicasText } from "../watch.ts";
import { apiKeyNote, draftFieldEdit, loadResource, noChangeRefusal, sizeRisks, withCanonicalRef } from "./parts.ts";

const refSpec = { verb: "scale", only: ["cluster"] };

export function replicasParam(summary: string) {
  const spec = { usage: "N", summary, min: 0, max: 100 };
  return parsedFlag(spec, wholeNumber(spec));
}

/** Pods of a query engine take minutes to start. */
const verifyWithinMs = 10 * minuteMs;

export const scale = withCanonicalRef(
  refSpec,
  system.change({
    name: "dataos scale",
    intent: "scale",
    usableBy: ["agents", "runbooks", "schedules"],
    stops: false,
    schema: 1,
    summary: "Set the replicas of a query cluster",
    examples: ["dataos scale minerva 4 because the dashboards queue", "dataos scale -w public -n minerva --replicas 1"],
    params: {
      ...refParams,
      replicas: replicasParam("how many it gets"),
      currentReplicas: replicasParam("only if it has so many now"),
    },
    isPriced: true,
    observe: (dataos, args, commandContext) => loadResource(dataos, args, commandContext, refSpec),
    decide: (loaded, { replicas: to, currentReplicas: expected }, commandContext, prices) => {
      const { ref, live } = loaded;
      const [subject, flags, path] = [`The ${formatRefPhrase(ref)}`, refFlags(ref), replicasPath(live)];
      const detailsHint = `Details: \`/ops dataos details ${flags}\``;
      if (path === null) return refuse("bad-argument", `${subject} has no replicas to set.`, detailsHint);
      const current = numberAt(live, 0, ...path);
      const sizeText = `${subject} has ${replicasText(current)}`;
      if (to === undefined)
        return refuse(
          "bad-argument",
          `${sizeText}. The new number is missing.`,
          `Type \`/ops dataos scale ${flags} --replicas N\``,
        );
      const noChange = current === to ? noChangeRefusal(commandContext, `${sizeText} already.`, detailsHint) : null;
      if (noChange !== null) return noChange;
      // The dry run of an undo step happens before the step that it undoes.
      const from = commandContext.isAhead ? (expected ?? current) : current;
      if (from !== (expected ?? from))
        return refuse(
          "stale-object",
          `${sizeText}, not ${expected}: somebody has changed it.`,
          `To scale it anyway: \`/ops dataos scale ${flags} --replicas ${to}\``,
        );
      const edit = draftFieldEdit(loaded, { path, value: to, shown: ["replicas", from, to] });
      if (isRefusal(edit)) return edit;
      const undoArgs = { ...refArgs(ref), replicas: String(from), currentReplicas: String(to) };
      const cronNotes =
        scalingCrons(live).length === 0 ? [] : ["Its scaling crons override this number when they fire."];
      const cost = costOfPods(replicaRequests(mapAt(live, ...path.slice(0, -1), "resources")), [from, to], prices);
      return {
        ...edit,
        effect: "scale",
        notes: [...cronNotes, apiKeyNote],
        counts: { operation: "update", replicas: { before: from, after: to } },
        title: `Scale the DataOS ${formatRefPhrase(ref)} from ${from} to ${replicasText(to)}`,
        undo: { kind: "command", invocation: { verb: "dataos scale", args: undoArgs }, says: `Scale back to ${from}` },
        plan: { risks: sizeRisks(ref.name, from, to), verifyWithinMs, highlights: costLines(cost, commandContext) },
      };
    },
  }),
);

/** Returns what one replica requests. As in Kubernetes, a limit without a request is the request. */
function replicaRequests(resources: JsonObject): RequestedResources {
  const requests = { ...mapAt(resources, "limits"), ...mapAt(resources, "requests") };
  const requested = (resource: string) =>
    podRequestTotal({ spec: { containers: [{ resources: { requests } }] } }, resource);
  return { cores: requested("cpu"), memoryBytes: requested("memory"), gpus: 0 };
}
