// `diff`: shows what applying a manifest would change, without making a request.

import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import { type Attachment, code, message, type Part } from "../../core/messages/message.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { ManifestDocument } from "../../core/ports/manifests.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { counted, plural } from "../../core/text/plural.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { document, flag, type Target } from "../../core/verbs/params.ts";
import { withoutAllocated } from "../../kubernetes/allocated.ts";
import { clusterFor, scopeIn } from "../../kubernetes/live/cluster-scope.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import { withZeros } from "../../kubernetes/omitted-zeros.ts";
import { textDiff } from "../../kubernetes/text-diff.ts";
import { locateDocument, prepareDocument } from "./manifests/apply-object.ts";
import { toEntry } from "./manifests/entry.ts";
import { fieldRemarks } from "./manifests/field-remarks.ts";
import { locateObjects, missingPrerequisites } from "./manifests/file-objects.ts";
import { prepareAll } from "./manifests/prepare-all.ts";
import { yamlCoercionNotes } from "./rights/read-as.ts";

interface Facts {
  readonly diffs: readonly ObjectDiff[];
  readonly readAs: readonly string[];
  /** What the card of an `apply` would say about fields. */
  readonly remarks: readonly string[];
  /** The number of documents that can't be compared yet, because they need what the others create. */
  readonly laterCount: number;
}

interface ObjectDiff {
  readonly name: string;
  readonly text: string;
}

export const diff = defineRead({
  name: "diff",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "Show what a manifest would change",
  examples: ["diff", "diff --cluster staging"],
  params: {
    manifest: document("YAML or JSON of one or several objects"),
    cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
    namespace: flag({ usage: "NAMESPACE", summary: "for objects without a namespace" }),
  },
  needs: ["clusters", "manifests"],
  looksAt: async ({ clusters, manifests }, args) => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const documents = await manifests.read(args.manifest);
    return isRefusal(documents) ? documents : documentTargets(cluster, documents, args.namespace ?? null);
  },
  observe: async ({ clusters, manifests }, args): Promise<Facts | Refusal> => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const documents = await manifests.read(args.manifest);
    if (isRefusal(documents)) return documents;
    const options = { conflicts: "force", namespace: args.namespace ?? null } as const;
    const objects = await locateObjects(cluster, documents, { ...options, seed: "" });
    if (isRefusal(objects)) return objects;
    const missing = await Promise.all(objects.map(missingPrerequisites(cluster, objects)));
    const comparable = objects.filter((_, index) => missing[index]?.length === 0);
    const entries = await prepareAll(
      cluster,
      { manifests, text: args.manifest, documents: comparable },
      async (object) => {
        const prepared = await prepareDocument(cluster, object, options);
        return isRefusal(prepared) || "conflicts" in prepared ? prepared : toEntry(prepared);
      },
    );
    if (isRefusal(entries)) return entries;
    const preparedDocuments = entries.flatMap(({ prepared }) => prepared ?? []);
    // Values are hidden last, when every secret value is known.
    const sides = preparedDocuments.flatMap(({ live, after, body }) => [live, withoutAllocated(after, [body, live])]);
    const shown = cluster.hide(sides.map(normalizeOrNull));
    const diffs: ObjectDiff[] = [];
    for (const [index, prepared] of preparedDocuments.entries()) {
      const name = fullName(prepared.ref);
      const { before, after } = withZeros({ before: shown[2 * index] ?? null, after: shown[2 * index + 1] ?? null });
      diffs.push({ name, text: textDiff(name, before, after) });
    }
    const remarks = cluster.hide(
      preparedDocuments.map(fieldRemarks).flatMap(({ highlights, notes }) => [...highlights, ...notes]),
    );
    return {
      diffs,
      remarks,
      readAs: comparable.flatMap(yamlCoercionNotes),
      laterCount: objects.length - comparable.length,
    };
  },
  answer: ({ diffs, readAs, remarks, laterCount }) => {
    const toNote = (text: string): Part => ({ kind: "small", text: [text] });
    const notes = [...remarks, ...readAs].map(toNote);
    const changed = diffs.filter((entry) => entry.text !== "");
    const deferredNotes: Part[] =
      laterCount === 0
        ? []
        : [
            {
              kind: "small",
              text: [`${laterCount} more can't be compared yet: they need namespaces or kinds that these create.`],
            },
          ];
    if (changed.length === 0)
      return message("No difference.", [
        {
          kind: "text",
          icon: "ok",
          text: [
            diffs.length === 1
              ? "The object is already like this."
              : `All ${diffs.length} objects are already like this.`,
          ],
        },
        ...remarks.map(toNote),
        ...deferredNotes,
      ]);
    const diffText = changed.map((entry) => entry.text).join("\n");
    const attachments: Attachment[] = [
      { name: "changes.diff", title: counted(changed.length, "object changes", "objects change"), text: diffText },
    ];
    const parts: Part[] = changed.map((entry) => ({ kind: "text", text: [code(entry.name), " changes"] }));
    const fitsInMessage = diffText.length <= 2500;
    return message(
      `${changed.length} of ${counted(diffs.length, "object")} ${plural(changed.length, "changes", "change")}`,
      fitsInMessage
        ? [...parts, { kind: "code", text: diffText }, ...notes, ...deferredNotes]
        : [...parts, ...notes, ...deferredNotes],
      fitsInMessage ? [] : attachments,
    );
  },
});

const normalizeOrNull = (object: KubeObject | null): KubeObject | null =>
  object === null ? null : normalizeObject(object);

/**
 * Returns the objects that the documents name. If the manifest itself defines a kind, its scope is not known yet, so the
 * target is the whole cluster.
 */
async function documentTargets(
  cluster: Cluster,
  documents: readonly ManifestDocument[],
  namespace: string | null,
): Promise<readonly Target[] | Refusal> {
  const definesKinds = documents.some(({ content }) => content.kind === "CustomResourceDefinition");
  const targets: Target[] = [];
  for (const manifest of documents) {
    const place = await locateDocument(cluster, manifest, namespace);
    if (!isRefusal(place)) targets.push({ kind: "object", object: { ...place, uid: "" } });
    else if (place.code === "no-such-kind" && definesKinds) targets.push(scopeIn(cluster, null));
    else return place;
  }
  return targets;
}
