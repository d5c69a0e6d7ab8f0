// Recognizes files that are mistaken for manifests (kustomization, Chart.yaml, Compose, kubeconfig), with a hint.
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

interface OtherFile {
  readonly is: (document: JsonObject) => boolean;
  readonly message: string;
  readonly hint: string;
}

const otherFiles: readonly OtherFile[] = [
  {
    is: (document) =>
      textAt(document, "apiVersion").startsWith("kustomize.config.k8s.io/") ||
      (hasNoKind(document) && [...listAt(document, "resources"), ...listAt(document, "bases")].length > 0),
    message: "is a kustomization.yaml, not a manifest",
    hint: "Use its output: kubectl kustomize DIR",
  },
  {
    is: (document) => /^v[12]$/.test(textAt(document, "apiVersion")) && hasNoKind(document) && "version" in document,
    message: "is the Chart.yaml of a Helm chart, not a manifest",
    hint: "Use the chart's output: helm template NAME CHART",
  },
  {
    is: (document) => hasNoKind(document) && Object.values<Json>(mapAt(document, "services")).some(isComposeService),
    message: "is a Docker Compose file, not a manifest",
    hint: "Use its output: kompose convert --stdout -f FILE",
  },
  {
    is: (document) => textAt(document, "kind") === "Config" && at(document, "clusters") !== undefined,
    message: "is a kubeconfig, not a manifest, and may contain credentials",
    hint: "If it was sent to a channel, revoke its credentials.",
  },
];

const hasNoKind = (document: JsonObject): boolean => at(document, "kind") === undefined;

function isComposeService(service: Json): boolean {
  return isJsonObject(service) && ("image" in service || "build" in service);
}

export function checkOtherFile(document: JsonObject, where: string): Refusal | null {
  const found = otherFiles.find(({ is }) => is(document));
  return found === undefined ? null : refuse("incomplete-object", `${where} ${found.message}.`, found.hint);
}
