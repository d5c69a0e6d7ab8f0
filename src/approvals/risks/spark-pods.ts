// Finds the risks of a Spark application's pods, built from its fields, its pod templates and sparkConf.
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { fact, nameOf, sameJson } from "./fact.ts";
import type { PodSpec } from "./pod-specs.ts";
import { risksOfPod } from "./pods.ts";

/** Adds the Spark risks to `reported`, and drops a reported fact that one of them states at least as strictly. */
export function withSparkRisks(reported: readonly RiskFact[], change: PreviewedChange): readonly RiskFact[] {
  const own = sparkRisks(change).map((risk) => ({ ...risk, catalogued: true }));
  const isReplaced = (old: RiskFact) =>
    old.catalogued === true &&
    old.kind !== "runs-code" &&
    own.some(
      (risk) => risk.kind === old.kind && risk.level === old.level && (risk.isKnown !== true || old.isKnown === true),
    );
  return [...reported.filter((old) => !isReplaced(old)), ...own];
}

function sparkRisks(change: PreviewedChange): readonly RiskFact[] {
  const { object, before, after } = change;
  if (object.kind.group !== "sparkoperator.k8s.io" || !object.kind.kind.endsWith("SparkApplication") || after === null)
    return [];
  const [was, is] = [before, after].map((app) => {
    const { suspend: _suspend, ...spec } = mapAt(app, "spec");
    return spec;
  });
  // Suspending starts no pods, but resuming starts the same pods again.
  const isResumed = at(before, "spec", "suspend") === true && at(after, "spec", "suspend") !== true;
  if (before !== null && sameJson(was, is) && !isResumed) return [];
  const specOf = (app: JsonObject) =>
    mapAt(app, "spec", ...(object.kind.kind === "SparkApplication" ? [] : ["template"]));
  const old = before === null ? [] : sparkPodSpecs(specOf(before));
  const files = Object.keys(mapAt(specOf(after), "sparkConf")).filter((key) => key.endsWith(".podTemplateFile"));
  return [
    ...sparkPodSpecs(specOf(after)).flatMap((pod) => risksOfPod(pod, change, old)),
    ...files.map((key) =>
      fact(
        "runs-code",
        "high",
        `${nameOf(change)} takes its pods from a file that this plan does not show: ${key}.`,
        change,
      ),
    ),
  ];
}

const sparkPodSpecs = (spec: JsonObject): readonly PodSpec[] =>
  ["driver", "executor"].map((role) => toPodSpec(spec, role));

function toPodSpec(spec: JsonObject, role: string): PodSpec {
  const own = mapAt(spec, role);
  const template = mapAt(own, "template", "spec");
  const conf = (key: string) => textAt(spec, "sparkConf", `spark.kubernetes.${key}`);
  const [first = {}, ...others] = listAt(template, "containers").filter(isJsonObject);
  const { mainApplicationFile = null, mainClass = null, deps = null, sparkConf = null } = spec;
  const main = {
    ...first,
    name: role,
    image:
      textAt(own, "image") ||
      conf(`${role}.container.image`) ||
      conf("container.image") ||
      textAt(spec, "image") ||
      textAt(first, "image"),
    // The code is listed here, because different code in a privileged pod is a new risk.
    args: [mainApplicationFile, mainClass, deps, sparkConf, own.javaOptions ?? null, ...listAt(spec, "arguments")],
    env: [...listAt(first, "env"), ...listAt(own, "env"), mapAt(own, "envVars")],
    securityContext: { ...mapAt(first, "securityContext"), ...mapAt(own, "securityContext") },
  };
  const account = (side: string) =>
    textAt(spec, side, "serviceAccount") || conf(`authenticate.${side}.serviceAccountName`);
  return {
    path: ["spec", role],
    annotations: { ...mapAt(own, "template", "metadata", "annotations"), ...mapAt(own, "annotations") },
    spec: {
      ...template,
      hostNetwork: own.hostNetwork === true || template.hostNetwork === true,
      // Executors without an account get the driver's.
      serviceAccountName: account(role) || account("driver") || textAt(template, "serviceAccountName"),
      securityContext: { ...mapAt(template, "securityContext"), ...mapAt(own, "podSecurityContext") },
      containers: [main, ...others, ...listAt(own, "sidecars")],
      initContainers: [...listAt(template, "initContainers"), ...listAt(own, "initContainers")],
      volumes: [...listAt(template, "volumes"), ...listAt(spec, "volumes"), ...confVolumes(spec, role)],
    },
  };
}

/** `spark.kubernetes.driver.volumes.hostPath.NAME.options.path` */
function confVolumes(spec: JsonObject, role: string): readonly Json[] {
  return Object.entries(mapAt(spec, "sparkConf")).flatMap(([key, path]) => {
    const [, side, name = ""] =
      /^spark\.kubernetes\.(\w+)\.volumes\.hostPath\.([^.]+)\.options\.path$/.exec(key.trim()) ?? [];
    return side === role ? [{ name, hostPath: { path } }] : [];
  });
}
