// `helm manifest`: shows the objects or hooks that a release's revision has stored, with secrets masked.

import { isRefusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { onOff, optionalParsedWord } from "../../core/verbs/params.ts";
import { findRevision, readRevision, releaseParams } from "../../features/helm/model/release.ts";
import { yamlText } from "../../kubernetes/yaml-text.ts";
import { findReadableRelease, looksAtRelease, readNeeds, textMessage } from "./releases/reading.ts";

/** A manifest has values in it, and is what a diff compares. */
const sameContent = ["helm values", "helm diff"];

export const helmManifest = defineRead({
  name: "helm manifest",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show the objects of a Helm release as YAML",
  examples: ["helm manifest blog -n web", "helm manifest blog 1 -n web --hooks"],
  params: {
    ...releaseParams,
    revision: optionalParsedWord({ usage: "REVISION", summary: "default: the newest" }, readRevision),
    hooks: onOff("its hooks instead"),
  },
  needs: readNeeds,
  looksAt: looksAtRelease,
  observe: async (ports, args) => {
    const targets = await looksAtRelease(ports, args);
    if (isRefusal(targets)) return targets;
    const [denied] = sameContent.flatMap((verb) => ports.checks.denies(verb, targets, { release: args.release }) ?? []);
    if (denied !== undefined)
      return refuse(
        "denied-by-policy",
        `A manifest shows a release's values. ${denied}`,
        "What you may do: `/ops whoami`",
      );
    const found = await findReadableRelease(ports, args);
    if (isRefusal(found)) return found;
    const head = findRevision(found, args.revision ?? found.newest.revision);
    if (isRefusal(head)) return head;
    const content = await found.helm.content(head);
    if (isRefusal(content)) return content;
    const documents: string[] = [];
    for (const object of args.hooks ? content.hooks.map((hook) => hook.object) : content.objects) {
      // `show` alone leaves random values and the secrets in files, which a diff would hide afterwards.
      documents.push(yamlText(await found.helm.showValues(found.helm.show(object))));
    }
    return { title: `${args.hooks ? "Hooks" : "Manifest"} of ${found.title}, revision ${head.revision}`, documents };
  },
  answer: ({ title, documents }, { release }) =>
    textMessage(title, `${release}-manifest.yaml`, documents.join("---\n") || "It has none."),
});
