// Validates a DataOS manifest and lists each error with its path.
// Source: dataos.info, resources/manifest_attributes and each type's page.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { nearest } from "../../core/text/nearest.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { isCron, isZoneName, scalingCronsOf, scheduleOf } from "./cron.ts";
import { isName, nameRule, types } from "./ref.ts";
import { leavesOf, maskedPaths } from "./resource.ts";

type Errors = readonly string[];

const common = ["name", "version", "type", "tags", "description", "owner", "layer"];
const versions = ["v1", "v1beta", "v1alpha", "v2alpha", "v1beta1"];

/** Quotes values only from fields that hold no secret. DataOS validates the settings of a stack. */
export function errorsIn(resource: JsonObject): Errors {
  const type = textAt(resource, "type");
  const section = type === "instance-secret" && resource.instanceSecret !== undefined ? "instanceSecret" : type;
  const known = [...common, section];
  const isTyped = types.includes(type);
  return [
    ...must(resource.name, "name", `a name of ${nameRule}`, text(isName)),
    ...oneOf(resource.version, "version", versions),
    ...oneOf(resource.type, "type", types),
    ...may(resource.layer, (layer) => oneOf(layer, "layer", ["user", "system"])),
    ...may(resource.owner, (owner) => must(owner, "owner", "a user id", text())),
    ...may(resource.tags, (tags) =>
      must(tags, "tags", "a list of texts", (all) => Array.isArray(all) && all.every(text())),
    ),
    ...(isTyped && !isJsonObject(resource[section]) ? [`${section}: this section is missing, or has no keys`] : []),
    ...Object.keys(resource).flatMap((key) => (!isTyped || known.includes(key) ? [] : [unknown(key, known)])),
    ...(type === "workflow" && isJsonObject(resource.workflow) ? ofWorkflow(resource) : []),
    ...(type === "cluster" && isJsonObject(resource.cluster) ? ofCluster(resource) : []),
    ...maskedPaths(resource).map((path) => `${path}: this is a mask, which would replace the secret`),
  ];
}

/** dataos-ctl fills these in from its shell. Sent unchanged, they would make a different manifest. */
export function placeholdersIn(resource: JsonObject): Errors {
  return leavesOf(resource).flatMap(([path, value]) =>
    typeof value === "string" && /\$(\{|[A-Z_]{2})/.test(value)
      ? [`${path}: it has a $VARIABLE; fill it in, or add --disable-interpolation`]
      : [],
  );
}

const text =
  (fits: (text: string) => boolean = (one) => one !== "") =>
  (value: Json) =>
    typeof value === "string" && fits(value);

function must(value: Json | undefined, path: string, wanted: string, fits: (value: Json) => boolean): Errors {
  if (value === undefined) return [`${path}: it is missing; write ${wanted}`];
  const came = typeof value === "object" ? "it" : `“${oneLine(String(value), 60)}”`;
  return fits(value) ? [] : [`${path}: ${came} is not ${wanted}`];
}

const may = (value: Json | undefined, check: (value: Json) => Errors): Errors =>
  value === undefined ? [] : check(value);

const oneOf = (value: Json | undefined, path: string, all: readonly string[]): Errors =>
  must(
    value,
    path,
    `one of ${all.join(", ")}`,
    text((one) => all.includes(one)),
  );

function unknown(key: string, known: readonly string[], above = ""): string {
  const [near] = nearest(key, known);
  return `${above}${oneLine(key, 60)}: unknown key${near === undefined ? "" : `; did you mean ${near}?`}`;
}

const count = (value: Json | undefined, path: string): Errors =>
  must(value, path, "a whole number from 0", (one) => Number.isInteger(one) && Number(one) >= 0);

const zone = (value: Json | undefined, path: string): Errors =>
  may(value, (one) => must(one, path, "a time zone like Europe/Berlin", text(isZoneName)));

const cron = (value: Json | undefined, path: string): Errors =>
  must(value, path, "a cron of five fields", text(isCron));

function ofWorkflow(resource: JsonObject): Errors {
  const jobs = listAt(resource, "workflow", "dag");
  const names = jobs.map((job) => textAt(job, "name"));
  const ofJob = (job: Json, index: number): Errors => {
    const path = `workflow.dag[${index}]`;
    if (at(job, "file") !== undefined) return [`${path}.file: the bot can't read your files; write the job here`];
    return [
      ...must(
        at(job, "name"),
        `${path}.name`,
        "a name that no other job has",
        text((one) => one !== "" && names.indexOf(one) === index),
      ),
      ...must(at(job, "spec", "stack"), `${path}.spec.stack`, "a stack like flare:6.0", text()),
      ...listAt(job, "dependencies").flatMap((one, place) =>
        must(
          one,
          `${path}.dependencies[${place}]`,
          "another job's name",
          text((name) => names.includes(name) && name !== names[index]),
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
    ...mistyped.map((key) => unknown(key, keys, "workflow.")),
    ...(jobs.length === 0 ? ["workflow.dag: write a list of at least one job"] : jobs.flatMap(ofJob)),
    ...may(scheduleOf(resource), (schedule) => [
      ...cron(at(schedule, "cron"), "workflow.schedule.cron"),
      ...zone(at(schedule, "timezone"), "workflow.schedule.timezone"),
      ...may(at(schedule, "concurrencyPolicy"), (one) =>
        oneOf(one, "workflow.schedule.concurrencyPolicy", ["Allow", "Forbid", "Replace"]),
      ),
    ]),
  ];
}

function ofCluster(resource: JsonObject): Errors {
  const path = "cluster.maintenance";
  return [
    ...may(at(resource, "cluster", "minerva"), (minerva) => count(at(minerva, "replicas"), "cluster.minerva.replicas")),
    ...may(at(resource, "cluster", "maintenance", "restartCron"), (one) => cron(one, `${path}.restartCron`)),
    ...scalingCronsOf(resource).flatMap((one, index) => [
      ...cron(at(one, "cron"), `${path}.scalingCrons[${index}].cron`),
      ...zone(at(one, "timezone"), `${path}.scalingCrons[${index}].timezone`),
      ...may(at(one, "replicas"), (replicas) => count(replicas, `${path}.scalingCrons[${index}].replicas`)),
    ]),
  ];
}
