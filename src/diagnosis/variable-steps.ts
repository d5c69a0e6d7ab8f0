// Offers `set env` for a variable that a container lacks: with its earlier value, or as a form with its name filled in.

import { textAt } from "../core/json/json.ts";
import type { KubeObject } from "../core/kube/kube.ts";
import { isHiddenValue } from "../core/secrets/hidden-value.ts";
import { isSecretName } from "../core/secrets/secret-names.ts";
import { isLoader } from "../kubernetes/env/loaders.ts";
import { listEnv, variableName, variableText, withName } from "../kubernetes/env/variables.ts";
import { listTemplateContainers } from "../kubernetes/template-containers.ts";
import { editStep } from "./edit-step.ts";
import type { NextStep } from "./finding.ts";
import { revisionNumber } from "./release.ts";
import type { Snapshot } from "./snapshot.ts";

const name = String.raw`["'\x60$]{0,2}(?<!\w)([A-Z][A-Z\d_]{2,62})(?!\w)["'\x60]?`;
const noun = "(?:[Ee]nv(?:ironment)?(?:[ _-]?[Vv]ar(?:iable)?s?)?|[Vv]ariable|[Ss]etting|[Kk]ey|[Cc]onfig(?:uration)?)";

/** The messages of shells, Python, Ruby, Spring, Django, Prisma, envconfig and hand-written checks. */
const missingPatterns = [
  `${name}:? (?:${noun} )?(?:(?:is|was) )?(?:not (?:set|defined|provided|configured)|missing|required|unset|undefined|empty|must be (?:set|defined|provided)|unbound variable|parameter (?:null or )?not set)`,
  `(?:[Mm]issing|[Uu]ndefined|[Uu]nset)(?: required| mandatory)?(?: ${noun})?:? ${name}`,
  `${noun} (?:not found|not set|is required|is missing): ${name}`,
  `(?:KeyError:|Could not resolve placeholder) ${name}`,
  `[Ss]et the ${name} ${noun}`,
].map((pattern) => new RegExp(pattern));

/** Returns the variable that the text says is missing. Capitals alone, as in “URL is required”, are no variable. */
export function findMissingVariable(text: string): string | null {
  const found = missingPatterns.flatMap((pattern) => pattern.exec(text)?.[1] ?? []);
  return found.find((word) => word.includes("_") || /\benv|variable/i.test(text)) ?? null;
}

/** `why` is from the container's log. Whoever can write to that must not get a button that loads their code. */
export function missingVariableSteps(
  snapshot: Snapshot,
  workload: KubeObject,
  container: string,
  why: string,
): readonly NextStep[] {
  const variable = findMissingVariable(why);
  const own = listTemplateContainers(workload).find((candidate) => candidate.name === container);
  // A Rollout with a workloadRef has no containers of its own, and no template has an injected sidecar.
  if (variable === null || isLoader(variable) || (own === undefined && workload.kind !== "Rollout")) return [];
  if (withName(listEnv(own?.container), variable).some((item) => variableText(item) !== "")) return [];
  const place = { container, variable };
  const step = (label: string, words: readonly string[]) => setEnvStep(workload, place, { label, words });
  const earlier = findEarlier(snapshot, workload, place);
  if (earlier?.text != null && /^[\w./:-]{1,40}$/.test(earlier.text) && !isHiddenValue(variable, earlier.text))
    return [step(`Set ${variable}=${earlier.text}`, [`${variable}=${earlier.text}`])];
  if (earlier !== undefined)
    return [
      step(`Restore ${variable} from ${earlier.revision}`, [`--from revision/${earlier.revision} --keys ${variable}`]),
    ];
  if (isSecretName(variable))
    return [
      { kind: "edit", message: `Keep ${variable} in a Secret, and refer to that with set env --from secret/NAME.` },
    ];
  return [formStep(workload, place)];
}

/** Offers to give the one variable that refers to a missing ConfigMap or key a value of its own. `entry` may be "". */
export function brokenReferenceSteps(workload: KubeObject, configMap: string, entry: string): readonly NextStep[] {
  const [place, ...others] = listTemplateContainers(workload).flatMap(({ name: container, container: spec }) =>
    listEnv(spec).flatMap((item) => {
      const refersTo = (field: string) => textAt(item, "valueFrom", "configMapKeyRef", field);
      const isBroken = refersTo("name") === configMap && (entry === "" || refersTo("key") === entry);
      return isBroken ? [{ container, variable: variableName(item) }] : [];
    }),
  );
  if (place === undefined || others.length > 0 || !/^\w+$/.test(place.variable) || isSecretName(place.variable))
    return [];
  return [formStep(workload, place)].filter(({ kind }) => kind === "run");
}

interface Place {
  readonly container: string;
  readonly variable: string;
}

function setEnvStep(
  workload: KubeObject,
  { container, variable }: Place,
  { label, words }: { readonly label: string; readonly words: readonly string[] },
): NextStep {
  const all = listTemplateContainers(workload);
  const flags = [...words, ...(all.length === 1 ? [] : ["--container", container])].join(" ");
  const list = all.find((candidate) => candidate.name === container)?.list ?? "containers";
  const path = [list, { name: container }, "env", { name: variable }];
  return editStep(workload, { verb: "set env", label, flags, path }, `Set the variable ${variable}.`);
}

function formStep(workload: KubeObject, place: Place): NextStep {
  const step = setEnvStep(workload, place, { label: `Set ${place.variable}`, words: [] });
  return step.kind === "run" ? { ...step, inForm: `${place.variable}=` } : step;
}

/** The variable in the newest release that had it. `text` is null for a reference. */
function findEarlier(
  snapshot: Snapshot,
  workload: KubeObject,
  { container, variable }: Place,
): { readonly revision: number; readonly text: string | null } | undefined {
  return snapshot
    .all("ReplicaSet")
    .filter((set) => snapshot.controller(set) === workload && revisionNumber(set) > 0)
    .flatMap((set) => {
      const old = listTemplateContainers(set).find((candidate) => candidate.name === container);
      const item = withName(listEnv(old?.container), variable).at(-1);
      return item === undefined || variableText(item) === ""
        ? []
        : [{ revision: revisionNumber(set), text: variableText(item) }];
    })
    .toSorted((a, b) => b.revision - a.revision)[0];
}
