// The spec schema of an Azure Data Factory pipeline run, and its check for conflicting fields.
// The keys are those of DataOS's operator, and the patterns are Azure's.
import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { buildSpecSchema } from "../common/define.ts";
import { guid } from "./factory.ts";

/** A pipeline that declares this parameter gets the run's key in it. */
export const keyParameter = "countersignKey";

export const specSchema = buildSpecSchema("Pipeline run", ["resourceGroupName", "factoryName", "pipelineName"], {
  resourceGroupName: {
    title: "Resource group",
    description: "The name of the resource group that holds the factory.",
    type: "string",
    maxLength: 90,
    pattern: "^[-_.()\\p{L}\\p{N}]*[-_()\\p{L}\\p{N}]$",
  },
  factoryName: {
    title: "Factory",
    description: "The name of the data factory: letters, digits and hyphens.",
    type: "string",
    minLength: 3,
    maxLength: 63,
    pattern: "^[A-Za-z0-9]+(-[A-Za-z0-9]+)*$",
  },
  pipelineName: {
    title: "Pipeline",
    description: "The name of a published pipeline, without its folder.",
    type: "string",
    maxLength: 260,
    pattern: "^[_\\p{L}\\p{N}][^<>*#.%&:\\\\+?/\\x00-\\x1f]*$",
  },
  parameters: {
    title: "Parameters",
    description: "Values for the pipeline's parameters, by name. Put no secret here.",
    type: "object",
    additionalProperties: true,
  },
  referencePipelineRunID: {
    title: "Run to repeat",
    description: "The id of an earlier run of this pipeline. The new run takes its parameters.",
    type: "string",
    pattern: guid.source,
  },
  startActivityName: {
    title: "Start at activity",
    description: "With a run to repeat: the activity to start at.",
    type: "string",
    minLength: 1,
    maxLength: 260,
  },
  startFromFailure: {
    title: "Start at the failure",
    description: "With a run to repeat: start at the activities that failed.",
    type: "boolean",
  },
});

/** Data Factory silently ignores each of these, and would run more or other work than was approved. */
export function findConflict(spec: JsonObject): string | null {
  const names = Object.keys(mapAt(spec, "parameters"));
  const isRerun = spec.referencePipelineRunID !== undefined;
  const starts = ["startActivityName", "startFromFailure"].filter((key) => (spec[key] ?? false) !== false);
  if (names.includes(keyParameter)) return `The operator sets the parameter ${keyParameter}. Remove it from the spec.`;
  if (starts.length === 2) return "startActivityName and startFromFailure exclude each other. Remove one of them.";
  if (!isRerun && starts.length === 1) return `${starts[0]} needs referencePipelineRunID, the id of the run to repeat.`;
  if (isRerun && names.length > 0)
    return "A repeated run takes the parameters of the earlier one. Remove parameters or referencePipelineRunID.";
  return null;
}
