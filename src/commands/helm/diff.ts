// `helm diff`: compares the values, objects and hooks of two revisions of a release.

import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Helm, ReleaseContent } from "../../core/ports/helm.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { optionalParsedWord } from "../../core/verbs/params.ts";
import { findRevision, readRevision, releaseParams } from "../../features/helm/model/release.ts";
import { redactStored } from "../../kubernetes/redact-diff.ts";
import { textDiff } from "../../kubernetes/text-diff.ts";
import { findReadableRelease, looksAtRelease, readNeeds, textMessage } from "./releases/reading.ts";

export const helmDiff = defineRead({
  name: "helm diff",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Compare two revisions of a Helm release",
  examples: ["helm diff blog -n web", "helm diff blog 2 1 -n web"],
  params: {
    ...releaseParams,
    from: optionalParsedWord({ usage: "FROM", summary: "default: the revision deployed before" }, readRevision),
    to: optionalParsedWord({ usage: "TO", summary: "default: the newest revision" }, readRevision),
  },
  needs: readNeeds,
  looksAt: looksAtRelease,
  observe: async (ports, args) => {
    const found = await findReadableRelease(ports, args);
    if (isRefusal(found)) return found;
    const from = findRevision(found, args.from);
    if (isRefusal(from)) return from;
    const to = findRevision(found, args.to ?? found.newest.revision);
    if (isRefusal(to)) return to;
    const old = await found.helm.content(from);
    if (isRefusal(old)) return old;
    const next = await found.helm.content(to);
    if (isRefusal(next)) return next;
    return {
      title: `${found.title}, from revision ${from.revision} to ${to.revision}`,
      text: await formatReleaseDiff(found.helm, old, next),
    };
  },
  answer: ({ title, text }, { release }) => textMessage(title, `${release}.diff`, text || "No difference."),
});

async function formatReleaseDiff(helm: Helm, old: ReleaseContent, next: ReleaseContent): Promise<string> {
  const [before, after] = [objectsByName(old), objectsByName(next)];
  const formatObject = (object: KubeObject | undefined) => (object === undefined ? null : helm.show(object));
  const objects = [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => JSON.stringify(before.get(name)) !== JSON.stringify(after.get(name)))
    .map((name) => textDiff(name, formatObject(before.get(name)), redactStored(name, formatObject(after.get(name)))));
  const values = textDiff("values", await helm.showValues(old.values), await helm.showValues(next.values));
  return [values, ...objects].filter((text) => text !== "").join("\n");
}

function objectsByName({ objects, hooks }: ReleaseContent): ReadonlyMap<string, KubeObject> {
  const nameOf = (object: KubeObject): string =>
    [
      textAt(object, "apiVersion"),
      textAt(object, "kind"),
      textAt(object, "metadata", "namespace"),
      textAt(object, "metadata", "name"),
    ]
      .filter((part) => part !== "")
      .join(" ");
  return new Map([
    ...objects.map((object) => [nameOf(object), object] as const),
    ...hooks.map(({ object }) => [`hook ${nameOf(object)}`, object] as const),
  ]);
}
