// Builds the plan of `dataos apply`: every field that changes, with secret values hidden.

import { canonicalJson } from "../../../core/json/digest.ts";
import { type Json, type JsonObject, numberAt } from "../../../core/json/json.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { Command, CommandContext, Plan, Refusal, Risk } from "../../../plugin/index.ts";
import { cronZone, formatNextTimes, scalingCrons, workflowSchedule } from "../cron.ts";
import { removedValue, runsAtOnce } from "../effects.ts";
import { formatRefPhrase, type Ref, refArgs, refFlags, refText } from "../ref.ts";
import {
  fingerprintOf,
  hiddenValue,
  listLeaves,
  replicasPath,
  resourceDefinition,
  withoutSecrets,
} from "../resource.ts";
import { apiKeyNote, noChangeRefusal, risk, sizeRisks } from "./parts.ts";

interface Facts {
  readonly ref: Ref;
  readonly live: JsonObject | null;
  /** The resource as it will be sent. */
  readonly resource: JsonObject;
  readonly user: string | null;
  readonly longestRunMs: number;
}

const activeWithinMs = 5 * minuteMs;

export function applyDraft(facts: Facts, context: Pick<CommandContext, "isPreview" | "requestedAt">): Plan | Refusal {
  const { ref, live, resource, user } = facts;
  const fields = differences(live, resource);
  const detailsHint = `Details: \`/ops dataos details ${refFlags(ref)}\``;
  const noChange =
    fields.length === 0
      ? noChangeRefusal(context, `The ${formatRefPhrase(ref)} is as the manifest says already.`, detailsHint)
      : null;
  if (noChange !== null) return noChange;
  const startsRun = live === null && runsAtOnce(resource);
  const schedule = workflowSchedule(resource);
  const undoHint = live === null ? `Delete it: \`/ops dataos delete ${refFlags(ref)}\`` : "Apply the earlier manifest.";
  const paths = fields.map(({ path }) => path);
  return {
    title: `${live === null ? "Create" : "Change"} the DataOS ${formatRefPhrase(ref)}`,
    target: refText(ref),
    payload: { resource },
    operation: live === null ? "create" : "update",
    replicas: { before: maxPods(live && resourceDefinition(live)), after: maxPods(resource) },
    input: Object.fromEntries(fields.map(({ path, is }) => [path, is])),
    before: live && {
      ...Object.fromEntries(fields.map(({ path, was }) => [path, was])),
      fingerprint: fingerprintOf(live),
    },
    notes: [
      ...(startsRun ? ["It has no schedule, so it runs at once. The bot follows the run to its end."] : []),
      ...(schedule === undefined
        ? []
        : [`Next runs (${cronZone(schedule)}): ${formatNextTimes(schedule, context.requestedAt)}.`]),
      user === null ? `${apiKeyNote} It runs with that key's rights unless it names a runAsUser.` : apiKeyNote,
    ],
    // The manifest and the values of an undo are erased when the request ends.
    undo: { impossible: startsRun ? "The bot can't take back what the jobs write." : undoHint },
    verifyWithinMs: startsRun ? facts.longestRunMs : activeWithinMs,
    alsoRequires: equivalentCommands(facts, paths),
    risks: applyRisks(facts, fields),
  };
}

function applyRisks({ ref, live, resource }: Facts, fields: ReturnType<typeof differences>): readonly Risk[] {
  const paths = fields.map(({ path }) => path);
  const setsSecrets = fields.some(({ is }) => is === newSecret);
  const from = clusterSize(live);
  const to = Math.min(clusterSize(resource), ...(touches(paths, scalingField) ? cronSizes(resource) : []));
  return [
    ...(setsSecrets ? [risk("secret-change", "medium", "It sets secret values, which approvers can't see.")] : []),
    ...(typesThatRunCode.includes(ref.type)
      ? [risk("runs-code", "medium", `DataOS runs the code of this ${ref.type}.`)]
      : []),
    ...sizeRisks(ref.name, from, to),
  ];
}

const typesThatRunCode = ["workflow", "service", "worker", "operator", "stack", "bundle"];
const newSecret = "(hidden, from the manifest)";
const scalingField = /^cluster\.maintenance\.scalingCrons/;

const touches = (paths: readonly string[], field: RegExp): boolean => paths.some((path) => field.test(path));
const clusterSize = (cluster: Json): number => numberAt(cluster, 0, ...(replicasPath(cluster) ?? []));
const cronSizes = (cluster: Json) => scalingCrons(cluster).map((cron) => numberAt(cron, Infinity, "replicas"));

/**
 * Returns the highest replica count of clusters, their crons, services, workers and autoscalers, also inside a bundle.
 */
const maxPods = (resource: Json): number =>
  listLeaves(resource)
    .filter(([path]) => /\.(replicas|(min|max)Replicas|instanceCount|maxInstanceCount)$/i.test(path))
    .reduce((max, [, value]) => Math.max(max, Math.ceil(Math.min(Number(value) || 0, 2 ** 31))), 0);

/** DataOS may mask what it holds, so a secret value always counts as changed. */
function differences(live: JsonObject | null, resource: JsonObject) {
  const old = new Map(live === null ? [] : listLeaves(withoutSecrets(resourceDefinition(live))));
  const next = new Map(listLeaves(withoutSecrets(resource)));
  const sent = new Map(listLeaves(resource));
  return [...new Set([...next.keys(), ...old.keys()])].flatMap((path) => {
    const was = old.has(path) ? (old.get(path) ?? null) : "(absent)";
    const is = next.has(path) ? (next.get(path) ?? null) : removedValue;
    const isSame = next.has(path) && old.has(path) && canonicalJson(was) === canonicalJson(sent.get(path) ?? null);
    return isSame ? [] : [{ path, was, is: is === hiddenValue ? newSecret : is }];
  });
}

/** Lists the verbs that change the same fields, so that a manifest can't bypass their rules. */
function equivalentCommands({ ref, live, resource }: Facts, paths: readonly string[]): readonly Command[] {
  const args = refArgs(ref);
  const isScheduled = touches(paths, /^workflow\.schedule/);
  const sizes = [
    ...(touches(paths, /^cluster\.\w+\.replicas$/) ? [clusterSize(resource)] : []),
    ...(touches(paths, scalingField) ? cronSizes(resource).filter(Number.isFinite) : []),
  ];
  return [
    ...[...new Set(sizes)].map((size) => ({ verb: "scale", args: { ...args, replicas: String(size) } })),
    ...(touches(paths, scalingField) ? [{ verb: "scaling", args }] : []),
    ...(isScheduled ? [{ verb: "schedule", args }] : []),
    ...(isScheduled || (live === null && runsAtOnce(resource)) ? [{ verb: "run", args }] : []),
  ];
}
