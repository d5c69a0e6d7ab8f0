// `dataos scaling`: adds, changes or removes one scaling cron of a cluster.
import { at, type Json, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { type CommandContext, isRefusal, type Plan, type Refusal, refuse } from "../../../plugin/index.ts";
import { cronParam, cronZone, formatNextTimes, scalingCrons, scalingPath, tidyCron, zoneParam } from "../cron.ts";
import { dataosChange } from "../define.ts";
import { editSteps } from "../effects.ts";
import { formatRefPhrase, type Ref, refArgs, refFlags, refParams } from "../ref.ts";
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
import { replicasParam } from "./scale.ts";

const refSpec = { verb: "scaling", only: ["cluster"] };

export const scaling = dataosChange({
  intent: "scale",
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
    remove: { type: "boolean", summary: "remove this cron" },
  },
  normalize: canonicalRef(refSpec),
  async plan(context) {
    const loaded = await loadResource(context, refSpec);
    if (isRefusal(loaded)) return loaded;
    const change = findCronChange(loaded, context);
    return isRefusal(change) ? change : draftCronChange(loaded, change, context);
  },
  ...editSteps,
});

interface ScalingContext extends Pick<CommandContext, "isPreview" | "requestedAt"> {
  readonly args: {
    readonly cron: string | undefined;
    readonly timezone: string | undefined;
    readonly replicas: number | undefined;
    readonly remove: boolean;
  };
}

interface CronChange {
  readonly cron: string;
  readonly timezone: string;
  readonly old: Json | undefined;
  readonly updated: Json | undefined;
  /** All of the cluster's crons after the change. */
  readonly crons: readonly Json[];
}

function findCronChange({ ref, live }: LoadedResource, context: ScalingContext): CronChange | Refusal {
  const { timezone: zone, replicas, remove } = context.args;
  const cron = context.args.cron && tidyCron(context.args.cron);
  if (cron === undefined || remove === (replicas !== undefined))
    return refuse(
      "dataos scaling needs --cron, and either --replicas or --remove.",
      `Example: \`/ops dataos scaling ${refFlags(ref)} --cron "0 7 * * 1-5" --replicas 3\``,
    );
  const all = scalingCrons(live);
  const isSameCron = (entry: Json) =>
    tidyCron(textAt(entry, "cron")) === cron && cronZone(entry) === (zone ?? cronZone(entry));
  const [old, second] = all.filter(isSameCron);
  const listHint = `Its crons: \`/ops dataos schedules -w ${ref.workspace}\``;
  if (second !== undefined)
    return refuse(`${ref.name} has “${cron}” twice.`, `Add --timezone ZONE. ${listHint}`, "ambiguous-target");
  if (old === undefined && remove)
    return refuse(`${ref.name} has no scaling cron “${cron}”.`, listHint, "no-such-target");
  const timezone = zone ?? cronZone(old ?? all[0]);
  const updated = replicas === undefined ? undefined : { ...mapAt(old), cron, timezone, replicas };
  const others = old === undefined ? [...all, updated] : all.map((entry) => (entry === old ? updated : entry));
  const crons = others.filter((entry) => entry !== undefined);
  const noChange =
    sizeText(old) === sizeText(updated)
      ? noChangeRefusal(context, `${ref.name} has this scaling cron already.`, listHint)
      : null;
  return noChange ?? { cron, timezone, old, updated, crons };
}

function draftCronChange(loaded: LoadedResource, change: CronChange, context: ScalingContext): Plan | Refusal {
  const { ref, live } = loaded;
  const { cron, timezone, old, updated, crons } = change;
  const { replicas, remove } = context.args;
  const shown = [`at ${cron} ${timezone}`, sizeText(old), sizeText(updated)] as const;
  const edit = draftFieldEdit(loaded, { path: scalingPath, value: crons.length === 0 ? null : crons, shown });
  if (isRefusal(edit)) return edit;
  const nextTimesNote = `Next times (${timezone}): ${formatNextTimes(updated, context.requestedAt)}. The size stays until another cron fires.`;
  const baseReplicas = numberAt(live, 0, ...(replicasPath(live) ?? []));
  const asScale = { verb: "scale", args: { ...refArgs(ref), replicas: String(replicas ?? baseReplicas) } };
  return {
    ...edit,
    notes: [...(remove ? [] : [nextTimesNote]), apiKeyNote],
    operation: "update",
    replicas: { before: baseReplicas, after: replicas ?? baseReplicas },
    title: `${remove ? "Remove" : "Set"} the scaling cron ${cron} of the DataOS ${formatRefPhrase(ref)}`,
    undo: buildUndo(ref, { cron, timezone }, old),
    risks: sizeRisks(ref.name, baseReplicas, replicas ?? baseReplicas),
    alsoRequires: [asScale],
  };
}

function sizeText(entry: Json | undefined): string {
  if (entry === undefined) return "no cron";
  const replicas = at(entry, "replicas");
  const resources = at(entry, "resources") === undefined ? [] : ["its own CPU and memory"];
  return [...(typeof replicas === "number" ? [replicasText(replicas)] : []), ...resources].join(", ");
}

function buildUndo(
  ref: Ref,
  when: Readonly<Record<"cron" | "timezone", string>>,
  old: Json | undefined,
): NonNullable<Plan["undo"]> {
  const replicas = at(old, "replicas");
  if (old !== undefined && (replicas === undefined || at(old, "resources") !== undefined))
    return { impossible: "The cron set CPU and memory, which only a manifest can put back." };
  const args = { ...refArgs(ref), ...when };
  if (old === undefined) return { verb: "scaling", args: { ...args, remove: "" }, title: "Remove the cron" };
  return { verb: "scaling", args: { ...args, replicas: String(replicas) }, title: "Put the cron back" };
}
