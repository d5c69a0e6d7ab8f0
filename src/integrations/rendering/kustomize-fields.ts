// Lists the fields of a kustomization that the bot follows.
// Any other could hold an unchecked path or address. Based on types/kustomization.go and the loaders of
// sigs.k8s.io/kustomize/api 0.21.
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { checkKeys, type Refused, unsupported } from "./refused.ts";

const fields = `apiVersion kind metadata openapi namePrefix nameSuffix namespace commonLabels labels commonAnnotations
  patchesStrategicMerge patchesJson6902 patches images imageTags replacements replicas vars sortOptions resources
  components crds bases configMapGenerator secretGenerator generatorOptions configurations generators transformers
  validators buildMetadata helmCharts helmGlobals`;

const chartFields = `name version repo releaseName namespace additionalValuesFiles valuesFile valuesInline valuesMerge
  includeCRDs skipHooks apiVersions kubeVersion nameTemplate skipTests debug devel`;
const chartGlobals = "chartHome configHome";

const patchFields = "path patch target options";
const replacementFields = "path source sourceValue targets";
const generatorFields = "name namespace behavior literals files envs env options type";
const itemFields: Readonly<Record<string, string>> = {
  patches: patchFields,
  patchesJson6902: patchFields,
  replacements: replacementFields,
  configMapGenerator: generatorFields,
  secretGenerator: generatorFields,
  helmCharts: chartFields,
};

/** These transformers read no file. */
const plainTransformers =
  /^(?:Annotations|ImageTag|Label|Namespace|Prefix|PrefixSuffix|ReplicaCount|Suffix|Hash)Transformer$/;

/** The built-in plugins that can read files. */
const pluginFields: ReadonlyMap<string, string> = new Map([
  ["PatchTransformer", patchFields],
  ["PatchJson6902Transformer", "target path jsonOp"],
  ["PatchStrategicMergeTransformer", "paths patches"],
  ["ReplacementTransformer", "replacements"],
  ["ConfigMapGenerator", generatorFields],
  ["SecretGenerator", generatorFields],
  ["HelmChartInflationGenerator", `${chartFields} ${chartGlobals}`],
]);

/** Go would let an empty `helmglobals` replace the checked `helmGlobals`, so a copy has no other spelling. */
export function knownFields(config: JsonObject): Record<string, Json> {
  const keys = fields.split(/\s+/);
  return Object.fromEntries(Object.entries(config).filter(([key]) => keys.includes(key)));
}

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
    checkKeys(mapAt(kustomization, "helmGlobals"), chartGlobals, `helmGlobals of ${where}`) ??
    items.find((item) => item !== null) ??
    null
  );
}

export function checkPlugin(config: JsonObject, where: string): Refused | null {
  const kind = textAt(config, "kind");
  if (config.apiVersion !== "builtin") return unsupported(`the plugin ${kind} in ${where}`);
  const known = pluginFields.get(kind);
  if (known === undefined) return plainTransformers.test(kind) ? null : unsupported(`${kind} in ${where}`);
  const items = listAt(config, "replacements").map((item) => checkKeys(mapAt(item), replacementFields, where));
  return checkKeys(config, `apiVersion kind metadata ${known}`, where) ?? items.find((item) => item !== null) ?? null;
}
