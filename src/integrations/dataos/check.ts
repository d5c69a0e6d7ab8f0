// Validates a DataOS manifest and lists each error with its path.
// Source: dataos.info, resources/manifest_attributes and each type's page.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { nearest } from "../../core/text/nearest.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { isCron, isZoneName, scalingCrons, workflowSchedule } from "./cron.ts";
import { isName, nameRule, types } from "./ref.ts";
import { listLeaves, maskedPaths } from "./resource.ts";

type Errors = readonly string[];

const commonKeys = ["name", "version", "type", "tags", "description", "owner", "layer"];
const versions = ["v1", "v1beta", "v1alpha", "v2alpha", "v1beta1"];

/** Quotes values only from fields that hold no secret. DataOS validates the settings of a stack. */
export function findErrors(resource: JsonObject): Errors {
  const type = textAt(resource, "type");
  const section = type === "instance-secret" && resource.instanceSecret !== undefined ? "instanceSecret" : type;
  const knownKeys = [...commonKeys, section];
  const hasKnownType = types.includes(type);
  return [
    ...checkRequired(resource.name, "name", `a name of ${nameRule}`, textValidator(isName)),
    ...checkOneOf(resource.version, "version", versions),
    ...checkOneOf(resource.type, "type", types),
    ...checkOptional(resource.layer, (layer) => checkOneOf(layer, "layer", ["user", "system"])),
    ...checkOptional(resource.owner, (owner) => checkRequired(owner, "owner", "a user id", textValidator())),
    ...checkOptional(resource.tags, (tags) =>
      checkRequired(tags, "tags", "a list of texts", (all) => Array.isArray(all) && all.every(textValidator())),
    ),
    ...(hasKnownType && !isJsonObject(resource[section])
      ? [`${section}: this section is missing, or has no keys`]
      : []),
    ...Object.keys(resource).flatMap((key) =>
      !hasKnownType || knownKeys.includes(key) ? [] : [unknownKeyText(key, knownKeys)],
    ),
    ...(type === "workflow" && isJsonObject(resource.workflow) ? checkWorkflow(resource) : []),
    ...(type === "cluster" && isJsonObject(resource.cluster) ? checkCluster(resource) : []),
    ...maskedPaths(resource).map((path) => `${path}: this is a mask, which would replace the secret`),
  ];
}

/** dataos-ctl fills these in from its shell. Sent unchanged, they would make a different manifest. */
export function findPlaceholders(resource: JsonObject): Errors {
  return listLeaves(resource).flatMap(([path, value]) =>
    typeof value === "string" && /\$(\{|[A-Z_]{2})/.test(value)
      ? [`${path}: it has a $VARIABLE; fill it in, or add --disable-interpolation`]
      : [],
  );
}

const textValidator =
  (isValid: (text: string) => boolean = (text) => text !== "") =>
  (value: Json) =>
    typeof value === "string" && isValid(value);

function checkRequired(
  value: Json | undefined,
  path: string,
  expected: string,
  isValid: (value: Json) => boolean,
): Errors {
  if (value === undefined) return [`${path}: it is missing; write ${expected}`];
  const actual = typeof value === "object" ? "it" : `“${oneLine(String(value), 60)}”`;
  return isValid(value) ? [] : [`${path}: ${actual} is not ${expected}`];
}

const checkOptional = (value: Json | undefined, check: (value: Json) => Errors): Errors =>
  value === undefined ? [] : check(value);

const checkOneOf = (value: Json | undefined, path: string, all: readonly string[]): Errors =>
  checkRequired(
    value,
    path,
    `one of ${all.join(", ")}`,
    textValidator((text) => all.includes(text)),
  );

function unknownKeyText(key: string, knownKeys: readonly string[], pathPrefix = ""): string {
  const [near] = nearest(key, knownKeys);
  return `${pathPrefix}${oneLine(key, 60)}: unknown key${near === undefined ? "" : `; did you mean ${near}?`}`;
}

const checkCount = (value: Json | undefined, path: string): Errors =>
  checkRequired(value, path, "a whole number from 0", (number) => Number.isInteger(number) && Number(number) >= 0);

const checkZone = (value: Json | undefined, path: string): Errors =>
  checkOptional(value, (zone) =>
    checkRequired(zone, path, "a time zone like Europe/Berlin", textValidator(isZoneName)),
  );

const checkCron = (value: Json | undefined, path: string): Errors =>
  checkRequired(value, path, "a cron of five fields", textValidator(isCron));

function checkWorkflow(resource: JsonObject): Errors {
  const jobs = listAt(resource, "workflow", "dag");
  const names = jobs.map((job) => textAt(job, "name"));
  const checkJob = (job: Json, index: number): Errors => {
    const path = `workflow.dag[${index}]`;
    if (at(job, "file") !== undefined) return [`${path}.file: the bot can't read your files; write the job here`];
    return [
      ...checkRequired(
        at(job, "name"),
        `${path}.name`,
        "a name that no other job has",
        textValidator((text) => text !== "" && names.indexOf(text) === index),
      ),
      ...checkRequired(at(job, "spec", "stack"), `${path}.spec.stack`, "a stack like flare:6.0", textValidator()),
      ...listAt(job, "dependencies").flatMap((dependency, position) =>
        checkRequired(
          dependency,
          `${path}.dependencies[${position}]`,
          "another job's name",
          textValidator((name) => names.includes(name) && name !== names[index]),
        ),
      ),
    ];
  };
  const keys = ["title", "schedule", "dag"];
  // A mistyped schedule would make it run at once.
  const mistyped = Object.keys(resource.workflow ?? {}).filter(
    (key) => !keys.includes(key) && nearest(key, keys).length > 0,
  );
  return [
    ...mistyped.map((key) => unknownKeyText(key, keys, "workflow.")),
    ...(jobs.length === 0 ? ["workflow.dag: write a list of at least one job"] : jobs.flatMap(checkJob)),
    ...checkOptional(workflowSchedule(resource), (schedule) => [
      ...checkCron(at(schedule, "cron"), "workflow.schedule.cron"),
      ...checkZone(at(schedule, "timezone"), "workflow.schedule.timezone"),
      ...checkOptional(at(schedule, "concurrencyPolicy"), (policy) =>
        checkOneOf(policy, "workflow.schedule.concurrencyPolicy", ["Allow", "Forbid", "Replace"]),
      ),
    ]),
  ];
}

function checkCluster(resource: JsonObject): Errors {
  const path = "cluster.maintenance";
  return [
    ...checkOptional(at(resource, "cluster", "minerva"), (minerva) =>
      checkCount(at(minerva, "replicas"), "cluster.minerva.replicas"),
    ),
    ...checkOptional(at(resource, "cluster", "maintenance", "restartCron"), (cron) =>
      checkCron(cron, `${path}.restartCron`),
    ),
    ...scalingCrons(resource).flatMap((entry, index) => [
      ...checkCron(at(entry, "cron"), `${path}.scalingCrons[${index}].cron`),
      ...checkZone(at(entry, "timezone"), `${path}.scalingCrons[${index}].timezone`),
      ...checkOptional(at(entry, "replicas"), (replicas) =>
        checkCount(replicas, `${path}.scalingCrons[${index}].replicas`),
      ),
    ]),
  ];
}
