// Builds the refusal for a field without a certain place: why, which files hold its value, and the entry that would help.
import { at, listAt, textAt } from "../../../core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import { describeRejected } from "../../../kubernetes/locate/choose.ts";
import { fieldName } from "../../../kubernetes/locate/goal.ts";
import { noEffect } from "../../../kubernetes/locate/prove.ts";
import { soughtText } from "./candidate.ts";
import { isInDefinition } from "./definitions.ts";
import { findHolders, type Holder, type Holders, valuePattern } from "./holders.ts";
import { checkChartIsRead, isReadByApps } from "./inputs.ts";
import { dottedPath } from "./nodes.ts";
import { placeName } from "./refusals.ts";
import { type Suggestion, suggestPlaces } from "./suggest.ts";
import { findTemplate, withBasesTried } from "./template.ts";
import type { FieldSearch, Unsuccessful } from "./try-places.ts";
import type { Search } from "./wanted.ts";

const maxShown = 6;

export async function refuseUncertain(field: FieldSearch, searched: Unsuccessful): Promise<Refusal> {
  const { renders, goal } = field;
  const { search } = renders;
  const template = await findTemplate(renders);
  const failed = template === null ? searched : await withBasesTried(field, searched);
  const hasPlace = failed.kind === "several" || failed.rejected.some(({ setsField }) => setsField);
  const holders = await findHolders(renders, goal, template);
  // An edit that sets the field has shown where the value is, however it is spelled there.
  const whereItIs = hasPlace && holders.files?.length === 0 ? [] : formatHolders(holders);
  const suggestions = await suggestPlaces(field, failed, holders.files ?? []);
  const name = fieldName(goal, search);
  const message =
    failed.kind === "several"
      ? [`Two places in Git can set ${name}: ${failed.both.map((rival) => placeName(rival, search)).join(", and ")}.`]
      : [`No place in Git changes only ${name}.`, ...(await findReasons(field, failed, template, holders))];
  const hint = [
    ...formatWaysOut(field, failed),
    ...(search.hasMisplacedPattern
      ? ["An entry of `places` has a pattern under `workload`, where it matches nothing. Write `workloads`."]
      : []),
  ].join(" ");
  const offer = formatSuggestions(suggestions, failed, search);
  return refuse("no-place-in-git", [...message, ...whereItIs].join(" "), [hint, ...offer].join("\n"));
}

async function findReasons(
  field: FieldSearch,
  failed: Unsuccessful & { readonly kind: "none" },
  template: string | null,
  holders: Holders,
) {
  const { renders, goal } = field;
  const { app, parent } = renders.search;
  const reasons = failed.places.length > 0 ? ["Only the place that the configuration names was tried."] : [];
  for (const { file } of app.title === null ? [] : failed.places)
    if (!(await isReadByApps(renders, file))) reasons.push(`The app does not read ${oneLine(file, 200)}.`);
  if (!goal.isReachable) reasons.push("In Git it lacks the container or the item that has this field.");
  if (isOnlyInDefinition(field))
    reasons.push("The app's own definition may set it, and no app deploys that from this branch.");
  const parentRender = parent === null ? null : await renders.before(parent);
  if (parent !== null && isRefusal(parentRender))
    reasons.push(
      parent.title === null
        ? "The app that deploys its app may set it, and can't be rendered."
        : `Its parent ${parent.title} may set it. ${parentRender.message}`,
    );
  const inTemplate = template === null ? [] : [`Its template is ${oneLine(template, 200)}.`];
  const isInTemplate = holders.files?.some(({ path }) => path === template) === true;
  // Keys without an effect on the field are mostly those of the chart's other workloads.
  const isOutOfReach =
    template !== null &&
    failed.places.length === 0 &&
    failed.rejected.every(({ reason, setsField }) => reason === noEffect.reason || (isInTemplate && !setsField));
  if (isOutOfReach)
    return [...reasons, ...inTemplate, "No key that the bot has tried in the chart's values gives the wanted value."];
  const rejected = describeRejected(failed.rejected, (candidate) => placeName(candidate, renders.search));
  return [...reasons, ...(rejected.length > 0 ? rejected : [formatNoCandidate(failed, renders.search)]), ...inTemplate];
}

function isOnlyInDefinition({ renders, goal }: FieldSearch): boolean {
  const { app, parent } = renders.search;
  const { kind, spec } = app.object;
  // A value such as `true` or `prod` is also in an Application's sync policy and in its path.
  const settings =
    kind === "Application" && goal.kind === "other"
      ? argoSources(spec).map((source) => ["helm", "kustomize", "plugin", "directory"].map((tool) => at(source, tool)))
      : spec;
  const text = JSON.stringify([settings, app.related.map(({ data }) => data)]).replaceAll("\\n", " ");
  // A short tag, value or name is a part of many texts.
  const sought = goal.kind === "other" ? { ...goal, current: soughtText(goal) } : goal;
  const isWhole = goal.kind === "replicas" || valuePattern(sought)?.test(text) === true;
  return parent === null && isInDefinition(app, goal) && isWhole;
}

function formatNoCandidate({ rejected, places }: Unsuccessful & { readonly kind: "none" }, search: Search): string {
  const visible = rejected.filter(
    ({ candidate: { input } }) =>
      (input.isParents || input.role !== "manifest") && (input.isParents ? search.parent : search.app)?.title !== null,
  );
  const keys = [
    ...new Set(visible.map(({ candidate }) => oneLine(dottedPath(candidate.document, candidate.path), 80))),
  ];
  if (keys.length > 0) return `The chart does not take it from the usual keys, such as ${keys.slice(0, 3).join(", ")}.`;
  if (places.length > 0) return "Nothing that the bot can edit sets it there.";
  return "No YAML or JSON file of the app sets it in a way that the bot can edit.";
}

function formatHolders({ files, isCut }: Holders): readonly string[] {
  if (files === null) return [];
  const format = ({ path, line }: Holder) => `${oneLine(path, 200)}:${line}`;
  const shown = files.slice(0, maxShown);
  const [read, unread] = [shown.filter(({ isRead }) => isRead), shown.filter(({ isRead }) => !isRead)];
  return [
    read.length > 0 && `The present value is in ${read.map(format).join(", ")}.`,
    unread.length > 0 && `The app does not read ${unread.map(format).join(", ")}, where the present value is too.`,
    files.length === 0 && "No file that the bot has searched holds the present value.",
    (isCut || files.length > maxShown) && "Further files may hold it.",
  ].filter((sentence) => sentence !== false);
}

function formatWaysOut(field: FieldSearch, failed: Unsuccessful): readonly string[] {
  const { app } = field.renders.search;
  const rejected = failed.kind === "none" ? failed.rejected.filter(({ setsField }) => setsField) : [];
  const byVersion = checkChartIsRead(app);
  const set = listAt(app.object, "metadata", "ownerReferences").find(
    (owner) => textAt(owner, "kind") === "ApplicationSet",
  );
  const definedBy =
    set === undefined || app.title === null
      ? "where the app is defined"
      : `in the ApplicationSet ${textAt(set, "name")}, or in what its generator reads`;
  return [
    isOnlyInDefinition(field) ? `Make this change ${definedBy}.` : "Make this change in the repository yourself.",
    ...(byVersion !== null && rejected.some(({ candidate }) => candidate.input.locked === byVersion)
      ? ["With `reconcileStrategy: Revision` in the HelmRelease's chart, the bot can make it."]
      : []),
    ...(app.title === null ? ["Somebody who can read the app gets the names of its files."] : []),
  ];
}

/** Returns lines. Each entry has one of its own at the end, so that nothing else is copied with it. */
function formatSuggestions(all: readonly Suggestion[], { places }: Unsuccessful, search: Search): readonly string[] {
  if (all.length === 0) return [];
  const others = [...new Set(all.flatMap(({ alsoChanged }) => alsoChanged))];
  const named = `${others.slice(0, maxShown).join(", ")}${others.length > maxShown ? " and more" : ""}`;
  const which = all.length === 1 ? "this" : "one of these";
  const list = `\`places\` of ${search.repository ?? "the repository"}`;
  const ask = `Or ask the bot's admin to ${places.length > 0 ? `put ${which} first in` : `add ${which} to`} the ${list}.`;
  return [
    others.length === 0 ? ask : `${ask} Each edit there also changes ${named}.`,
    ...all.map(({ entry }) => `\`${entry}\``),
  ];
}
