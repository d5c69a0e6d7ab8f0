// Reads the text of a patch, and refuses the fields that no patch may write.

import { isJsonObject, type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { type ObjectRef, requestAnnotation, resourceName, typedName } from "../../../core/kube/kube.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import { startsWith } from "../../../core/records/edit.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { checkPatchLength, checkPatchValues, noSecretData } from "../../../core/verbs/patch-text.ts";
import { lastAppliedAnnotation } from "../../../kubernetes/normalise.ts";
import { readPointer } from "./hidden.ts";
import type { PatchType } from "./params.ts";

export async function readBody(
  manifests: Manifests,
  text: string,
  type: PatchType,
): Promise<{ readonly body: Json } | Refusal> {
  const tooLong = checkPatchLength(text);
  if (tooLong !== null) return tooLong;
  // A JSON patch is a list, and the port reads maps.
  const read = await manifests.read(`patch:\n ${text.replaceAll(/\r\n?|\n/g, "\n ")}`, "maps");
  // The parser's message may quote a secret.
  if (isRefusal(read))
    return refuse(
      "bad-value",
      "The patch can't be read as JSON or YAML.",
      "Check its quotes and brackets, and that no key is there twice.",
    );
  const body = read[0]?.content.patch ?? null;
  return checkPatchValues(body) ?? checkShape(body, type) ?? { body };
}

function checkShape(body: Json, type: PatchType): Refusal | null {
  if (type !== "json")
    return isJsonObject(body)
      ? null
      : refuse("bad-value", `A ${type} patch is a map of fields.`, "For a list of operations, add --type json.");
  if (Array.isArray(body) && body.every(isOperation)) return null;
  const hint = `For example: [{"op":"remove","path":"/spec/paused"}]. For a map of fields, use --type merge.`;
  return refuse(
    "bad-value",
    "A JSON patch is a list of operations, each with an op and a path that begins with /.",
    hint,
  );
}

function isOperation(operation: Json): boolean {
  const op = textAt(operation, "op");
  const fields = op === "copy" || op === "move" ? ["path", "from"] : ["path"];
  return (
    /^(?:add|remove|replace|test|copy|move)$/.test(op) &&
    fields.every((field) => /^(?:\/[^/]+)+$/.test(textAt(operation, field)))
  );
}

type Path = readonly string[];

/** Each path that the patch writes, down to the keys of annotations. */
function writtenPaths(body: Json): readonly Path[] {
  const below = (path: Path, value: Json | undefined): readonly Path[] => [
    path,
    ...(path.length < 3 ? Object.entries(mapAt(value)).flatMap(([key, item]) => below([...path, key], item)) : []),
  ];
  if (!Array.isArray(body)) return below([], body);
  return listAt(body).flatMap((operation) => {
    const { op, path, from, value } = mapAt(operation);
    if (op === "test") return [];
    return [...below(readPointer(String(path)), value), ...(op === "move" ? [readPointer(String(from))] : [])];
  });
}

/** No diff shows these, or they guard the write. */
const unseen: readonly Path[] = [
  ...["$patch", "$retainKeys"].flatMap((directive) => [[directive], ["metadata", directive]]),
  ...["managedFields", "resourceVersion", "uid"].map((field) => ["metadata", field]),
  ...[requestAnnotation, lastAppliedAnnotation].map((key) => ["metadata", "annotations", key]),
];

export function checkFields(ref: ObjectRef, body: Json): Refusal | null {
  const paths = writtenPaths(body);
  const writes = (...prefix: Path) => paths.some((path) => startsWith(path, prefix));
  const seeIt = `See it: \`/ops describe ${typedName(ref)}\``;
  if (
    resourceName(ref) === "secrets" &&
    paths.some(([first = "metadata"]) => !["metadata", "immutable"].includes(first))
  )
    return noSecretData();
  if (writes("status")) return refuse("bad-value", "patch changes no status, and no other subresource.", seeIt);
  if (resourceName(ref) === "namespaces" && writes("spec", "finalizers"))
    return refuse("bad-value", "No patch changes a namespace's spec.finalizers. They go once it is empty.", seeIt);
  const isWhole = Array.isArray(body) && paths.some((path) => path.join() === "metadata");
  const field = isWhole ? "metadata as a whole" : unseen.find((path) => writes(...path))?.join(".");
  if (field === undefined) return null;
  return refuse(
    "bad-value",
    `patch does not take ${field}: approvers could not see all that changes.`,
    "Leave it out.",
  );
}
