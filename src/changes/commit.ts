// Describes a commit for the policy and the digest.

import type { Json } from "../core/json/json.ts";
import { type CommitChange, committedObjects, type FileChange, isBoundToWholeApp } from "../core/records/git.ts";
import { counted } from "../core/text/plural.ts";
import { visible } from "../core/text/visible.ts";
import type { ChangeCardContent, ChangeView, DigestContext } from "./change-view.ts";
import { objectView } from "./object.ts";
import { identityFields } from "./object-content.ts";
import { objectLines, shownObjectChange } from "./release.ts";

/** What is committed where, apart from the objects that it changes. */
export function commitMeaning({ system, identity, repository, branch, delivery, files }: CommitChange) {
  return {
    kind: "commit",
    system,
    identity,
    repository,
    branch,
    delivery,
    files: files.map(({ path, before, after }) => ({ path, before, after })),
  };
}

export function commitView(change: CommitChange): ChangeView {
  const { repository, branch, files, apps, objects, waiting } = change;
  const name = `Git repository ${repository}`;
  const all = committedObjects(change);
  const meaning = commitMeaning(change);
  const lines = () => [...files.flatMap(fileLines), ...objects.flatMap(objectLines), ...waitingLines(change)];
  const boundApps = apps.map((app) => (isBoundToWholeApp(app) ? app : { ...app, fingerprint: null }));
  const content = (context: DigestContext): Json => ({
    ...meaning,
    apps: boundApps.map((app) => ({ ...app, app: identityFields(app.app, context.identities) })),
    objects: objects.map((object) => objectView(object).content(context)),
    // The apps' fingerprints already cover the content of the waiting objects.
    waiting: waiting.objects.map(({ object }) => identityFields(object, context.identities)),
  });
  return {
    name,
    exactName: `${name} (${branch})`,
    recorded: name,
    lock: `${name} (${branch})`,
    typed: objects[0]?.object.name ?? repository,
    holdsSecrets: false,
    lines,
    // A change in what the apps render does not show in any line of the files.
    call: () => ({
      content: [meaning, boundApps.map(({ fingerprint, bound }) => [fingerprint, bound ?? null])],
      summary: "the files, or what the apps render from them, changed",
    }),
    places: (context) => all.flatMap((object) => objectView(object).places(context)),
    content,
    risks: () => [],
  };
}

/** The summary for a card, which lists the commit's own objects separately in a shorter form. */
export const commitSummary = (change: CommitChange): ChangeCardContent => ({
  kind: "lines",
  title: commitTitle(change),
  lines: [...change.files.flatMap(fileLines), ...waitingLines(change)],
});

export const commitTitle = ({ delivery, branch, repository }: CommitChange): string =>
  visible(`${delivery === "commit" ? "Commit to" : "Pull request into"} ${branch} of ${repository}`);

/** Formats a file's diff without the indentation that all its lines share, so that they fit a phone. */
export function fileLines({ path, diff }: FileChange): readonly string[] {
  const indent = Math.min(...diff.map((line) => Math.max(0, line.slice(1).search(/[^ ]/))));
  return [path, ...diff.map((line) => `${line[0]} ${line.slice(1 + indent)}`)].map(visible);
}

export function commitLines({ waiting: { commits, objects } }: CommitChange): readonly string[] {
  if (objects.length === 0) return [];
  const heading = `The branch has ${counted(commits.length, "commit")} since the last sync:`;
  return [heading, ...commits.map(({ id, says }) => visible(`  ${id.slice(0, 7)} ${says}`))];
}

function waitingLines(change: CommitChange): readonly string[] {
  const lines = change.waiting.objects.flatMap(objectLines).map((line) => `  ${line}`);
  return lines.length === 0 ? [] : ["The sync also deploys:", ...lines, ...commitLines(change)];
}

/** The apps make the calls, so a plan keeps only what people may see. */
export function withOnlyShownFields(change: CommitChange): CommitChange {
  const waiting = { ...change.waiting, objects: change.waiting.objects.map(shownObjectChange) };
  return { ...change, objects: change.objects.map(shownObjectChange), waiting };
}
