// Shows a change of a Helm release and a commit, each with the objects that it changes.

import { type CommitChange, committedObjects } from "../../core/records/git.ts";
import type { ReleaseChange } from "../../core/records/helm.ts";
import type { ChangeDisplay } from "../change-view.ts";
import { commitLines, commitMeaning, commitTitle, commitView, fileLines } from "../commit.ts";
import { chartAndHookLines, chartLines, releaseMeaning, releaseView } from "../release.ts";
import { namedLines, objectDisplay } from "./object.ts";

export function releaseDisplay(change: ReleaseChange): ChangeDisplay {
  const { objects, hooks } = change;
  const { exactName } = releaseView(change);
  const lines = () => [...chartAndHookLines(change), ...objects.flatMap(namedLines)];
  const diff = () => [...objects, ...hooks].map((obj) => objectDisplay(obj).diff()).join("\n");
  return {
    diff,
    card: () => ({ kind: "lines", title: exactName, lines: lines() }),
    text: () => [exactName, ...chartLines(change), diff()].join("\n"),
    json: () => ({
      ...releaseMeaning(change),
      objects: objects.map((object) => objectDisplay(object).json()),
      hooks: hooks.map((hook) => objectDisplay(hook).json()),
    }),
  };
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
    text: () => [title, diff()].join("\n"),
    json: () => ({ ...commitMeaning(change), objects: all.map((obj) => objectDisplay(obj).json()) }),
  };
}
