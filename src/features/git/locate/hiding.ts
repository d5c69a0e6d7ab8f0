// Refuses an edit that would render rightly today, and make later edits of the value's real place useless.
import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { withoutHash } from "../../../core/kube/generated-name.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import type { Rejected } from "../../../kubernetes/locate/choose.ts";
import { isNamed, objectIdentity } from "../../../kubernetes/locate/compare.ts";
import { stepName } from "../../../kubernetes/locate/fields.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import { isConfigMap, renderedName } from "../../../kubernetes/locate/pairs.ts";
import type { Failed } from "../../../kubernetes/locate/prove.ts";
import { type Candidate, soughtText } from "./candidate.ts";
import { findReleasesUsing } from "./definitions.ts";
import { nodeText } from "./nodes.ts";
import type { Renders } from "./renders.ts";
import { readInTree } from "./sources.ts";
import type { Search } from "./wanted.ts";

export type HidingCheck = (candidate: Candidate, rejected: readonly Rejected<Candidate>[]) => Failed | null;

/** A new key may override a chart's defaults and what other apps share, and may stand beside the old one in its file, where people see it. */
export async function makeHidingCheck(renders: Renders, goal: Goal): Promise<HidingCheck> {
  const { search } = renders;
  const elsewhere = await findHolderElsewhere(renders, goal);
  return (candidate, rejected) => {
    const { input, tier } = candidate;
    // A refusal gives each reason once.
    const failed = (reason: string): Failed => ({
      kind: "failed",
      reason,
      setsField: !rejected.some((other) => other.reason === reason),
    });
    if (replacesVariable(candidate, search)) return failed("would replace a variable, and hide where that is set");
    if (tier !== "override" && tier !== "guess") return null;
    const holder = rejected.find(
      (other) =>
        (other.candidate.tier === "written" || other.candidate.tier === "alias") &&
        other.setsField &&
        other.isShared !== true &&
        other.candidate.input.role !== "defaults" &&
        other.candidate.input.path !== input.path,
    )?.candidate.input;
    const isReadable = (holder?.isParents ? search.parent : search.app)?.title !== null;
    const hidden = holder === undefined ? elsewhere : holder.path;
    return hidden === null ? null : failed(`would hide later edits of ${isReadable ? hidden : "another file"}`);
  };
}

/** Only Flux fills in `${NAME}`. */
const replacesVariable = ({ document, assignments }: Candidate, { app, parent }: Search): boolean =>
  [app, parent].some((reader) => reader?.object.kind === "Kustomization") &&
  assignments.some(({ path, value }) => isScalar(value) && /(?<!\$)\$\{/.test(nodeText(document, ...path)));

/** Names what gives the value, and is no file that the bot could edit. */
async function findHolderElsewhere(renders: Renders, goal: Goal): Promise<string | null> {
  if (goal.current === undefined) return null;
  const holders = [...(await readForeignConfigMaps(renders)), ...(await readForeignFiles(renders.search))];
  return (await findGeneratedName(renders, goal)) ?? holders.find(({ text }) => holds(text, goal))?.name ?? null;
}

/** A reference with a fixed hash would stay with the old data, as after a rollback to a revision that had it. */
async function findGeneratedName({ search, before }: Renders, { current }: Goal): Promise<string | null> {
  if (typeof current !== "string" || withoutHash(current) === current) return null;
  const objects = await before(search.app);
  const generated = isRefusal(objects) ? undefined : objects.find((object) => renderedName(object) === current);
  return generated === undefined ? null : `the generator of ${generated.kind} ${withoutHash(current)}`;
}

interface Holder {
  readonly name: string;
  readonly text: string;
}

/** The release's own values that its parent does not deploy. */
async function readForeignConfigMaps(renders: Renders): Promise<readonly Holder[]> {
  const { app, parent } = renders.search;
  const configMaps = app.object.kind === "HelmRelease" ? app.related.filter(isConfigMap) : [];
  const deployed = parent === null || configMaps.length === 0 ? [] : await renders.before(parent);
  const holders: Holder[] = [];
  for (const configMap of configMaps) {
    const id = objectIdentity(configMap);
    const isDeployed = (isRefusal(deployed) ? [] : deployed).some((object) => {
      const name = renderedName(object);
      return withoutHash(name) === withoutHash(id.name) && isNamed(object, { ...id, name });
    });
    if (isDeployed || (await findReleasesUsing(renders, configMap)).length > 0) continue;
    holders.push({ name: `ConfigMap ${id.name}`, text: Object.values(mapAt(configMap, "data")).join("\n") });
  }
  return holders;
}

/** An Application's values files in other repositories or branches. */
async function readForeignFiles({ app, trees }: Search): Promise<readonly Holder[]> {
  const sources = argoSources(app.object.spec);
  const files = sources.flatMap((source) => listAt(source, "helm", "valueFiles")).map(String);
  const found = files.map(async (file): Promise<readonly Holder[]> => {
    const [, ref, path = ""] = /^\$([^/]+)\/(.+)$/.exec(file) ?? [];
    const source = sources.find((other) => ref !== undefined && at(other, "ref") === ref);
    const tree =
      source && trees.find(({ matches }) => matches(textAt(source, "repoURL"), textAt(source, "targetRevision")));
    const text = tree === undefined || tree === trees[0] ? null : await readInTree(tree.directory, path);
    return text === null ? [] : [{ name: `${path} in another repository or branch`, text: text.toString() }];
  });
  return (await Promise.all(found)).flat();
}

function holds(text: string, goal: Goal): boolean {
  const has = (where: string, part: string) => where.toLowerCase().includes(part.toLowerCase());
  if (goal.kind === "replicas")
    return text.split("\n").some((line) => has(line, "replica") && has(line, `${goal.current}`));
  const key = goal.path.at(-1) === "value" ? (goal.item ?? "") : stepName(goal.path.at(-1) ?? "");
  return has(text, soughtText(goal)) && (goal.kind === "image" || has(text, key));
}
