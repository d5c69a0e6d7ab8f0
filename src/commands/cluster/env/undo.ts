// Spells the undo of `set env`: with the old values, or where no command can hold them, with the revision or request.

import { at } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Undo } from "../../../core/records/plan.ts";
import { isHiddenValue } from "../../../core/secrets/hidden-value.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { canSpell, formatKeyValues, type KeyValue } from "../../../core/verbs/key-values.ts";
import type { EnvChange } from "../../../kubernetes/env/changes.ts";
import { listBroken } from "../../../kubernetes/env/references.ts";
import {
  type Env,
  isSameEnv,
  textVariable,
  updateEnv,
  variableText,
  withName,
} from "../../../kubernetes/env/variables.ts";
import { listTemplateContainers } from "../../../kubernetes/template-containers.ts";
import { envInTemplate } from "./changes.ts";
import type { EnvFacts } from "./observe.ts";
import { variableNamePattern } from "./sources.ts";
import { formatAssignment, formatNames } from "./wording.ts";

/** A button's value has 2,000 characters, for the target and a reason too. */
const maxArgumentChars = 1_000;

/** `needsOrder`: a variable that was removed must return to its place, and not to the end. */
export function spellUndo(
  facts: EnvFacts,
  all: readonly EnvChange[],
  { needsOrder, approvedUndo, isStep, declared, requestId }: CommandContext & { readonly needsOrder: boolean },
): Undo {
  const changes = all.filter(({ changed }) => changed.length > 0);
  const names = [...new Set(changes.flatMap(({ changed }) => changed))];
  const isAlone = listTemplateContainers(facts.holder.object).length === 1;
  const place = {
    target: fullName(facts.live.ref),
    ...(!isAlone && { container: changes.map(({ name }) => name).join() }),
  };
  const command = (args: Readonly<Record<string, string>>, says: string): Undo => ({
    kind: "command",
    invocation: { verb: "set env", args: { ...place, ...args } },
    says,
  });
  const pairs = spellPairs(facts, changes, names);
  const byValues = pairs && command({ variables: formatKeyValues(pairs) }, describePairs(pairs));
  const keepsOrder = pairs && changes.every(({ before, after }) => isSameEnv(applyPairs(after, pairs), before));
  // The digest covers an automatic undo, so one that was approved with its values keeps them.
  const wasSpelled = approvedUndo?.kind === "command" && "variables" in approvedUndo.invocation.args;
  const isHidden = !(needsOrder && wasSpelled) && pairs?.some(({ key, value }) => isHiddenValue(key, value ?? ""));
  if (byValues && !isHidden && (keepsOrder || !needsOrder)) return byValues;
  const revision = findRevision(facts, changes, names);
  if (revision !== undefined)
    return command(
      { from: `revision/${revision}`, keys: names.join() },
      `Restore ${formatNames(names)} from revision ${revision}`,
    );
  // An automatic undo and a runbook's undo are planned before their request has run.
  if (byValues && (needsOrder || isStep)) return byValues;
  // A request keeps the cluster's values, and not those in Git or Helm.
  if (byValues && declared === undefined)
    return command({ from: `request/${requestId ?? "ID"}`, keys: names.join() }, `Restore ${formatNames(names)}`);
  const because = byValues
    ? "an old value looks like a secret, and no stored revision has it. Revert the commit, or roll the release back."
    : "no command can hold the old values, and no stored revision has them. Apply the old manifest instead.";
  return { kind: "none", because };
}

/** Returns null if an old value is a secret or a reference, differs between containers, or is too long. */
function spellPairs(
  facts: EnvFacts,
  changes: readonly EnvChange[],
  names: readonly string[],
): readonly KeyValue[] | null {
  const pairs = names.map((key) => {
    const [old] = withName(changes[0]?.before ?? [], key);
    return { key, value: old === undefined ? null : variableText(old) };
  });
  const restores = ({ container, before, after }: EnvChange): boolean => {
    const undone = applyPairs(after, pairs);
    const isSame = names.every((name) => isSameEnv(withName(undone, name), withName(before, name)));
    return isSame && listBroken(container, [before, undone], facts.envFrom).length === 0;
  };
  const isPlain = ({ key, value }: KeyValue) =>
    value === null || (variableNamePattern.test(key) && !facts.isSecret(key, value));
  if (!pairs.every(isPlain) || !changes.every(restores)) return null;
  return canSpell(pairs) && escapedText(formatKeyValues(pairs)).length <= maxArgumentChars ? pairs : null;
}

function applyPairs(env: Env, pairs: readonly KeyValue[]): Env {
  const set = pairs.flatMap(({ key, value }) => (value === null ? [] : [textVariable(key, value)]));
  return updateEnv(
    env,
    set,
    pairs.flatMap(({ key, value }) => (value === null ? [key] : [])),
  );
}

function describePairs(pairs: readonly KeyValue[]): string {
  const set = formatNames(pairs.flatMap(({ key, value }) => (value === null ? [] : [formatAssignment(key, value)])));
  const removed = formatNames(pairs.flatMap(({ key, value }) => (value === null ? [key] : [])));
  return set === "" ? `Remove ${removed} again` : `Set ${set} again${removed && `, and remove ${removed}`}`;
}

/** The newest revision with the old values. Without a history it is deleted as soon as it is replaced. */
function findRevision(
  { live, revisions }: EnvFacts,
  changes: readonly EnvChange[],
  names: readonly string[],
): number | undefined {
  const fits = names.join().length <= maxArgumentChars && names.every((name) => /^[\w.-]+$/.test(name));
  if (!fits || at(live.object, "spec", "revisionHistoryLimit") === 0) return undefined;
  return revisions.findLast((revision) =>
    changes.every((change) => {
      const stored = envInTemplate(revision.template, change);
      return stored !== null && names.every((name) => isSameEnv(withName(stored, name), withName(change.before, name)));
    }),
  )?.revision;
}
