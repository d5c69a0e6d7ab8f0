// Adds the users of a manifest's changed ConfigMaps and Secrets to its draft: their restarts, risks and lines.

import { fullName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CompletedDraft, DryRunDraft } from "../../../core/ports/owner.ts";
import type { UnusedConfig } from "../../../core/records/applied-release.ts";
import type { ConfigGoal, ConfigValues } from "../../../core/records/config-users.ts";
import { type Draft, objectChanges } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { hashValues } from "../../../features/config-maps/model/values.ts";
import { formatEffects } from "../config/card.ts";
import { type ConfigChange, toConfigUser } from "../config/users.ts";
import { type ConfigUsers, readConfigUsers, type WrittenEarlier } from "./config-users.ts";
import type { Written } from "./goals.ts";

const maxNamed = 4;

/** The `complete` of a verb that applies a manifest. */
export async function addRestarts(
  { draft: { unusedConfig = [], ...draft }, changes, clusters }: DryRunDraft & { readonly clusters: Clusters },
  { noRestart, createOnly }: { readonly noRestart?: boolean; readonly createOnly?: boolean },
  context: CommandContext,
): Promise<CompletedDraft | Refusal> {
  const objects = objectChanges(changes).map(({ object, before, after }) => ({ ref: object, live: before, after }));
  // The rest of a request has the flags of its first part.
  const first = draft.decidedAs?.args;
  const restart = noRestart || createOnly || (first?.noRestart ?? first?.createOnly) !== undefined ? "none" : "all";
  const earlier = await Promise.all(unusedConfig.map((unused) => withPresentValues(clusters, unused, objects)));
  const found = await readConfigUsers(clusters, objects, { restart, context, earlier });
  return isRefusal(found) ? found : withRestarts(restart === "none" ? markSkipped(draft) : draft, found);
}

const markSkipped = (draft: Draft): Draft =>
  draft.applied === undefined ? draft : { ...draft, applied: { ...draft.applied, skipsRestarts: true } };

/** The restarts wait for the values that the object will have after this plan. */
async function withPresentValues(
  clusters: Clusters,
  { write, except }: UnusedConfig,
  objects: readonly Written[],
): Promise<WrittenEarlier> {
  const planned = objects.find(({ ref }) => fullName(ref) === fullName(write.object));
  const present = planned === undefined ? await clusters.get(write.object.cluster)?.read(write.object) : planned.after;
  const after = isRefusal(present) ? write.after : (present ?? null);
  return { ref: write.object, live: write.before, after, except };
}

function withRestarts(draft: Draft, found: readonly ConfigUsers[]): CompletedDraft {
  if (found.length === 0) return { draft, restarts: [] };

  const planned = found.map((one) => one.planned);
  // The rules of the other users hold through the forecast, as for any change of what they read.
  const affected = planned.flatMap((one) => one.affected).filter(({ restarts }) => restarts === true);
  const runs = planned.flatMap((one) => one.runs);
  return {
    restarts: planned.flatMap(({ changes }) => changes),
    draft: {
      ...draft,
      goals: [...draft.goals, ...configGoals(found.filter(({ users }) => users.length > 0))],
      risks: [...draft.risks, ...planned.flatMap(({ risks }) => risks)],
      highlights: [...(draft.highlights ?? []), ...found.flatMap(formatLines)],
      ...(affected.length > 0 && { affected: [...(draft.affected ?? []), ...affected] }),
      ...(runs.length > 0 && { alsoDecidedAs: [draft.alsoDecidedAs ?? [], runs].flat() }),
    },
  };
}

/** One goal makes all restarts, one after the other, so no workload gets two. */
function configGoals(found: readonly ConfigUsers[]): readonly ConfigGoal[] {
  const [first, ...others] = found.flatMap(({ changes }) => changes.map(toValues));
  if (first === undefined) return [];

  const users = found.flatMap((one) => one.users.map(toConfigUser));
  return [{ kind: "config", ...first, ...(others.length > 0 && { others }), users }];
}

const toValues = ({ configMap: { ref, object }, keys }: ConfigChange): ConfigValues => ({
  object: ref,
  keys,
  values: hashValues(object, keys),
});

function formatLines({ changes, users, isUnlisted }: ConfigUsers): readonly string[] {
  const names = changes.map(({ configMap: { ref } }) => `${ref.kind.kind} ${ref.name}`);
  const changed = `It changes values in ${formatList(names, maxNamed)}.`;
  if (isUnlisted) return [`${changed} The bot can't list their users. Running pods keep the old values.`];

  const [first = "", ...rest] = formatEffects(users, { isRenamed: false });
  return [`${changed} ${first}`, ...rest];
}
