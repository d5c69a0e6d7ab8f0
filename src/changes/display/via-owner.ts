// Shows a change of a Helm release and a commit, each with the objects that it changes.

import { type CommitChange, committedObjects } from "../../core/records/git.ts";
import type { ReleaseChange } from "../../core/records/helm.ts";
import { visible } from "../../core/text/visible.ts";
import { assignedValues } from "../../kubernetes/helm-values.ts";
import type { ChangeDisplay } from "../change-view.ts";
import { commitLines, commitMeaning, commitTitle, commitView, fileLines } from "../commit.ts";
import { chartAndHookLines, chartLines, releaseMeaning, releaseView } from "../release.ts";
import { namedLines, objectDisplay } from "./object.ts";
import { wholeObject } from "./whole-object.ts";
import { titledCode, wholeValue, yamlLines } from "./whole-values.ts";

export function releaseDisplay(change: ReleaseChange): ChangeDisplay {
  const { objects, hooks } = change;
  const { exactName } = releaseView(change);
  const lines = () => [...chartAndHookLines(change), ...objects.flatMap(namedLines)];
  const diff = () => [...objects, ...hooks].map((obj) => objectDisplay(obj).diff()).join("\n");
  return {
    diff,
    card: () => ({ kind: "lines", title: exactName, lines: lines() }),
    whole: () => [
      titledCode(exactName, [
        `helm ${change.action} with the values of revision ${change.base}`,
        ...chartAndHookLines(change),
        ...valueLines(change),
      ]),
      ...[...objects, ...hooks].map(wholeObject),
    ],
    text: () => [exactName, ...chartLines(change), diff()].join("\n"),
    json: () => ({
      ...releaseMeaning(change),
      ...(change.shownAssignments && { set: assignedValues({}, change.shownAssignments) }),
      objects: objects.map((object) => objectDisplay(object).json()),
      hooks: hooks.map((hook) => objectDisplay(hook).json()),
    }),
  };
}

function valueLines({ set, assignments, shownAssignments }: ReleaseChange): readonly string[] {
  if (assignments === undefined) return Object.keys(set).length === 0 ? [] : yamlLines({ values: set });
  return (shownAssignments ?? assignments).map(({ path, value, isRemoval }) => {
    const name = visible(path.map((step) => String(step).replaceAll(".", "\\.")).join("."));
    return isRemoval ? `removes ${name}` : `sets ${name}=${wholeValue(value)}`;
  });
}

export function commitDisplay(change: CommitChange): ChangeDisplay {
  const title = commitTitle(change);
  const all = committedObjects(change);
  const diff = () =>
    [...change.files.flatMap(fileLines), ...commitLines(change), ...all.map((obj) => objectDisplay(obj).diff())].join(
      "\n",
    );
  return {
    diff,
    card: () => ({ kind: "lines", title, lines: commitView(change).lines() }),
    whole: () => [
      titledCode(title, change.files.flatMap(fileLines)),
      ...change.objects.map(wholeObject),
      ...(change.waiting.objects.length === 0 ? [] : [titledCode("The sync also deploys:", commitLines(change))]),
      ...change.waiting.objects.map(wholeObject),
    ],
    text: () => [title, diff()].join("\n"),
    json: () => ({ ...commitMeaning(change), objects: all.map((obj) => objectDisplay(obj).json()) }),
  };
}
