// Describes a commit for cards, the policy and the digest.

import type { Json } from "../core/json/json.ts";
import { type CommitChange, committedObjects } from "../core/records/git.ts";
import { counted } from "../core/text/plural.ts";
import { visible } from "../core/text/visible.ts";
import type { ChangeView, DigestContext } from "./change-view.ts";
import { objectView } from "./object.ts";
import { identityOf } from "./object-content.ts";
import { objectLines, onlyShown } from "./release.ts";

export function commitView(change: CommitChange): ChangeView {
  const { system, identity, repository, branch, delivery, files, apps, objects, waiting } = change;
  const name = `Git repository ${repository}`;
  const how = delivery === "commit" ? `Commit to ${branch}` : `Pull request into ${branch}`;
  const all = committedObjects(change);
  const meaning = {
    kind: "commit",
    system,
    identity,
    repository,
    branch,
    delivery,
    files: files.map(({ path, before, after }) => ({ path, before, after })),
  };
  const fileLines = files.flatMap(({ path, diff }) => [path, ...diff.map((line) => `  ${line}`)]).map(visible);
  const waitingLines = () =>
    waiting.objects.length === 0
      ? []
      : [
          `The sync also deploys ${counted(waiting.commits.length, "waiting commit")}:`,
          ...waiting.commits.map(({ id, says }) => visible(`  ${id.slice(0, 7)} ${says}`)),
          ...waiting.objects.flatMap(objectLines),
        ];
  const lines = () => [...fileLines, ...objects.flatMap(objectLines), ...waitingLines()];
  const diff = () => [...fileLines, ...all.map((one) => objectView(one).diff())].join("\n");
  const content = (under: DigestContext): Json => ({
    ...meaning,
    apps: apps.map((one) => ({ ...one, app: identityOf(one.app, under.identities) })),
    objects: objects.map((one) => objectView(one).content(under)),
    // The fingerprints bind their content.
    waiting: waiting.objects.map(({ object }) => identityOf(object, under.identities)),
  });
  return {
    name,
    exactName: `${name} (${branch})`,
    recorded: name,
    lock: `${name} (${branch})`,
    typed: objects[0]?.object.name ?? repository,
    holdsSecrets: false,
    diff,
    lines,
    card: () => ({ kind: "lines", title: `${how} of ${repository}`, lines: lines() }),
    text: () => [`${how} of ${repository}`, diff()].join("\n"),
    json: () => ({ ...meaning, objects: all.map((one) => objectView(one).json()) }),
    call: () => ({ content: meaning, says: `${how} of ${repository}` }),
    places: (where) => all.flatMap((one) => objectView(one).places(where)),
    content,
    risks: () => [],
  };
}

/** The apps make the calls, so a plan keeps only what people may see. */
export function commitAsShown(change: CommitChange): CommitChange {
  const waiting = { ...change.waiting, objects: change.waiting.objects.map(onlyShown) };
  return { ...change, objects: change.objects.map(onlyShown), waiting };
}
