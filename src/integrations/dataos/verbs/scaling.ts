// `dataos scaling`: adds, changes or removes one scaling cron of a cluster.
import { at, type Json, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { Undo } from "../../../core/records/plan.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { onOff } from "../../../core/verbs/params.ts";
import { cronParam, cronZone, formatNextTimes, scalingCrons, scalingPath, zoneParam } from "../cron.ts";
import { formatRefPhrase, type Ref, refArgs, refFlags, refParams } from "../ref.ts";
import { replicasPath } from "../resource.ts";
import { system } from "../system.ts";
import { replicasText } from "../watch.ts";
import { apiKeyNote, draftFieldEdit, loadResource, noChangeRefusal, sizeRisks, withCanonicalRef } from "./parts.ts";
import { replicasParam } from "./scale.ts";

const refSpec = { verb: "scaling", only: ["cluster"] };

export const scaling = withCanonicalRef(
  refSpec,
  system.change({
    name: "dataos scaling",
    intent: "scale",
    usableBy: ["agents", "runbooks", "schedules"],
    stops: false,
    schema: 1,
    summary: "Add, change or remove a scaling cron of a query cluster",
    examples: [
      'dataos scaling minerva --cron "0 12 * * 1-5" --replicas 4 --timezone Europe/Berlin because of the noon reports',
      'dataos scaling minerva --cron "0 20 * * 1-5" --remove',
    ],
    params: {
      ...refParams,
      cron: cronParam,
      timezone: zoneParam,
      replicas: replicasParam("how many it gets then"),
      remove: onOff("remove this cron"),
    },
    observe: (dataos, args, commandContext) => loadResource(dataos, args, commandContext, refSpec),
    decide: (loaded, { cron, timezone: zone, replicas, remove }, commandContext) => {
      const { ref, live } = loaded;
      if (cron === undefined || remove === (replicas !== undefined))
        return refuse(
          "bad-argument",
          "dataos scaling needs --cron, and either --replicas or --remove.",
          `Example: \`/ops dataos scaling ${refFlags(ref)} --cron "0 7 * * 1-5" --replicas 3\``,
        );
      const all = scalingCrons(live);
      const isSameCron = (entry: Json) =>
        textAt(entry, "cron").trim().replaceAll(/\s+/g, " ") === cron && cronZone(entry) === (zone ?? cronZone(entry));
      const [old, second] = all.filter(isSameCron);
      const listHint = `Its crons: \`/ops dataos schedules -w ${ref.workspace}\``;
      if (second !== undefined)
        return refuse("ambiguous-target", `${ref.name} has “${cron}” twice.`, `Add --timezone ZONE. ${listHint}`);
      if (old === undefined && remove)
        return refuse("no-such-target", `${ref.name} has no scaling cron “${cron}”.`, listHint);
      const timezone = zone ?? cronZone(old ?? all[0]);
      const updated = replicas === undefined ? undefined : { ...mapAt(old), cron, timezone, replicas };
      const others = old === undefined ? [...all, updated] : all.map((entry) => (entry === old ? updated : entry));
      const crons = others.filter((entry) => entry !== undefined);
      const noChange =
        sizeText(old) === sizeText(updated)
          ? noChangeRefusal(commandContext, `${ref.name} has this scaling cron already.`, listHint)
          : null;
      const shown = [`at ${cron} ${timezone}`, sizeText(old), sizeText(updated)] as const;
      const edit =
        noChange ?? draftFieldEdit(loaded, { path: scalingPath, value: crons.length === 0 ? null : crons, shown });
      if (isRefusal(edit)) return edit;
      const nextTimesNote = `Next times (${timezone}): ${formatNextTimes(updated, commandContext.requestedAt)}. The size stays until another cron fires.`;
      const baseReplicas = numberAt(live, 0, ...(replicasPath(live) ?? []));
      const asScale = { verb: "dataos scale", args: { ...refArgs(ref), replicas: String(replicas ?? baseReplicas) } };
      return {
        ...edit,
        effect: "scaling",
        notes: [...(remove ? [] : [nextTimesNote]), apiKeyNote],
        counts: { operation: "update", replicas: { before: baseReplicas, after: replicas ?? baseReplicas } },
        title: `${remove ? "Remove" : "Set"} the scaling cron ${cron} of the DataOS ${formatRefPhrase(ref)}`,
        undo: buildUndo(ref, { cron, timezone }, old),
        plan: { risks: sizeRisks(ref.name, baseReplicas, replicas ?? baseReplicas), alsoDecidedAs: asScale },
      };
    },
  }),
);

function sizeText(entry: Json | undefined): string {
  if (entry === undefined) return "no cron";
  const replicas = at(entry, "replicas");
  const resources = at(entry, "resources") === undefined ? [] : ["its own CPU and memory"];
  return [...(typeof replicas === "number" ? [replicasText(replicas)] : []), ...resources].join(", ");
}

function buildUndo(ref: Ref, when: Readonly<Record<"cron" | "timezone", string>>, old: Json | undefined): Undo {
  const replicas = at(old, "replicas");
  if (old !== undefined && (replicas === undefined || at(old, "resources") !== undefined))
    return { kind: "none", because: "The cron set CPU and memory, which only a manifest can put back." };
  const [undoArgs, message] =
    old === undefined ? [{ remove: "" }, "Remove the cron"] : [{ replicas: String(replicas) }, "Put the cron back"];
  return {
    kind: "command",
    invocation: { verb: "dataos scaling", args: { ...refArgs(ref), ...when, ...undoArgs } },
    says: message,
  };
}
