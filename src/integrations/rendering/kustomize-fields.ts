// Lists the fields of a kustomization that the bot follows.
// Any other could hold an unchecked path or address. Based on types/kustomization.go and the loaders of
// sigs.k8s.io/kustomize/api 0.21.
import { type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { checkKeys, type Refused, unsupported } from "./refused.ts";

const fields = `apiVersion kind metadata openapi namePrefix nameSuffix namespace commonLabels labels commonAnnotations
  patchesStrategicMerge patchesJson6902 patches images imageTags replacements replicas vars sortOptions resources
  components crds bases configMapGenerator secretGenerator generatorOptions configurations generators transformers
  validators buildMetadata`;

const patchFields = "path patch target options";
const generatorFields = "name namespace behavior literals files envs env options type";
const itemFields: Readonly<Record<string, string>> = {
  patches: patchFields,
  patchesJson6902: patchFields,
  replacements: "path source sourceValue targets",
  configMapGenerator: generatorFields,
  secretGenerator: generatorFields,
};

/** These transformers read no file. */
const plainTransformers =
  /^(?:Annotations|ImageTag|Label|Namespace|Prefix|PrefixSuffix|ReplicaCount|Suffix)Transformer$/;

/** Whether kustomize would download or clone the reference (internal/git/repospec.go). */
export const isAddress = (reference: string): boolean =>
  /^(?:[a-z][a-z\d+.-]*:|[a-z][a-z\d-]*@|github\.com\/)/i.test(reference);

export function checkFields(kustomization: JsonObject, where: string): Refused | null {
  const items = Object.entries(itemFields).flatMap(([key, known]) =>
    listAt(kustomization, key).map((item) => checkKeys(mapAt(item), known, `${key} of ${where}`)),
  );
  return (
    checkKeys(kustomization, fields, where) ??
    checkKeys(mapAt(kustomization, "openapi"), "path version", `openapi of ${where}`) ??
    items.find((item) => item !== null) ??
    null
  );
}

export function checkTransformer(config: JsonObject, where: string): Refused | null {
  const kind = textAt(config, "kind");
  if (config.apiVersion !== "builtin") return unsupported(`the plugin ${kind} in ${where}`);
  if (kind === "PatchTransformer") return checkKeys(config, `apiVersion kind metadata ${patchFields}`, where);
  return plainTransformers.test(kind) ? null : unsupported(`${kind} in ${where}`);
}
