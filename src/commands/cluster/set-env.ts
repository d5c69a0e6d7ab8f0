// `set env`: sets and removes the variables of a workload's containers, as `kubectl set env` does.

import { exactName, fullName } from "../../core/kube/kube.ts";
import { type Edit, invertEdits } from "../../core/records/edit.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { withPrefix } from "../../core/verbs/key-values.ts";
import { applyEdits } from "../../kubernetes/edits.ts";
import type { EnvChange } from "../../kubernetes/env/changes.ts";
import { formatSource } from "../../kubernetes/env/env-from.ts";
import { envRisks } from "../../kubernetes/env/risks.ts";
import { changeForEdits } from "./edits/call.ts";
import { containerFlag } from "./edits/containers.ts";
import { type EditParts, editDraft } from "./edits/draft.ts";
import { forFlag, undoIfWorseFlag, viaFlag } from "./edits/edit-flags.ts";
import { formatKeptParts, fromEnvFileFlag, withEnvFile } from "./edits/env-file.ts";
import { checkOtherOwner } from "./edits/other-owner.ts";
import { patchTemplates, templateTarget } from "./edits/template-target.ts";
import { type EnvArgs, refusedAttachment, toAssignments, variablesParam } from "./env/args.ts";
import { checkRevisionExists, listChanges, listWantedChanges, toEdits, toListEdits } from "./env/changes.ts";
import { describeAbsent, envHighlights } from "./env/highlights.ts";
import { type EnvFacts, observeEnv } from "./env/observe.ts";
import { presentVariables } from "./env/present.ts";
import { fromFlag, keysFlag, prefixFlag } from "./env/sources.ts";
import { spellUndo } from "./env/undo.ts";
import { formatNames, formatTitle } from "./env/wording.ts";
import { isCronJob } from "./workloads/cron-job.ts";

export const setEnv = defineChange({
  name: "set env",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  defaultVia: "cluster",
  schema: 1,
  access: patchTemplates,
  edits: ["spec"],
  summary: "Set or remove environment variables",
  examples: [
    "set env checkout LOG_LEVEL=debug",
    "set env shop/checkout RETRIES=5 OLD_FLAG- --container checkout because of the timeouts",
    "set env checkout --from secret/payments --keys api-key --prefix PAYMENTS_",
  ],
  params: {
    target: templateTarget,
    variables: variablesParam,
    container: containerFlag,
    from: fromFlag,
    fromEnvFile: fromEnvFileFlag,
    keys: keysFlag,
    prefix: prefixFlag,
    for: forFlag,
    undoIfWorse: undoIfWorseFlag,
    via: viaFlag,
  },
  attachment: withEnvFile("variables", refusedAttachment),
  needs: ["clusters", "checks", "manifests", "pastChanges"],
  sets: ({ variables = [], from, prefix }) => (from === undefined ? withPrefix(variables, prefix) : null),
  present: presentVariables,
  observe: observeEnv,
  // A change for a time has stored its old values, and needs no revision.
  decide: (facts, args, context) =>
    (context.returning ? null : checkRevisionExists(facts)) ?? decideEnv(facts, args, context),
});

function decideEnv(facts: EnvFacts, args: EnvArgs, context: CommandContext): Draft | Refusal {
  const { live, holder, envFrom } = facts;
  const present = context.declared?.object ?? holder.object;
  const asked = listWantedChanges(facts, present);
  const wanted = asked.flatMap((change) => toEdits(change, facts.wanted.names));
  const changesAnywhere = (edits: readonly Edit[]) =>
    [...new Set([present, holder.object])].flatMap((object) => listChanges(facts, object, edits));
  const parts: EditParts = {
    live,
    holder,
    wanted,
    title: (edits) => formatTitle(facts, changesAnywhere(edits)),
    risks: (edits) => envRisks(changesAnywhere(edits), envFrom, fullName(holder.ref)),
    undo: (inverse) =>
      spellUndo(facts, listChanges(facts, present, invertEdits(inverse)), { ...context, needsOrder: args.undoIfWorse }),
    alreadySo: describeAlreadySo(facts, asked),
  };
  const paths = wanted.map(({ path }) => path);
  const planned = checkOtherOwner(holder, paths) ?? editDraft(parts, context);
  if (isRefusal(planned)) return planned;
  const edits = planned.edits?.fields ?? [];
  const changes = listChanges(facts, present, edits);
  const listEdits = context.declared === undefined ? toListEdits(changes, applyEdits(present, edits)) : null;
  return {
    ...planned,
    ...(listEdits && { changes: [changeForEdits(holder, listEdits)] }),
    ...(holder !== live && { alsoDecidedAs: { verb: "set env", args: { target: exactName(holder.ref) } } }),
    sets: toAssignments(facts.wanted),
    highlights: [
      ...(planned.highlights ?? []),
      ...envHighlights(facts, changes),
      ...describeUnchecked(facts, args),
      ...formatKeptParts(args.variables ?? []),
    ],
    notes: [
      ...planned.notes,
      ...(isCronJob(live) ? ["The next Job gets the change. Jobs that exist keep their variables."] : []),
    ],
  };
}

function describeAlreadySo(facts: EnvFacts, changes: readonly EnvChange[]): string {
  const { names, removed } = facts.wanted;
  const kept = formatNames(names.filter((name) => !removed.includes(name)));
  return [kept && `${fullName(facts.live.ref)} has ${kept} like this already.`, ...describeAbsent(facts, changes)]
    .join(" ")
    .trim();
}

function describeUnchecked({ isUnchecked }: EnvFacts, { from }: EnvArgs): readonly string[] {
  if (!isUnchecked || from === undefined) return [];
  return [`The bot has not opened ${formatSource(from)}. If it or a key is missing, new pods can't start.`];
}
