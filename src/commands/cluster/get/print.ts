// Prints redacted objects in the formats of `--output` that are not the server's table.

import { mapInSlices } from "../../../core/async/event-loop.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import { fillColumns, fillTemplate } from "../../../kubernetes/jsonpath/evaluate.ts";
import { alignColumns } from "../../../kubernetes/print/columns.ts";
import { goText, indented, jsonText, yamlLines } from "../../../kubernetes/print/values.ts";
import { type Item, isSingle } from "./collect.ts";
import type { GetArgs } from "./params.ts";
import { kindPrefix, type Wanted } from "./wanted.ts";

const asList = (items: readonly JsonObject[]): JsonObject => ({
  apiVersion: "v1",
  items,
  kind: "List",
  metadata: { resourceVersion: "" },
});

export async function printObjects(
  items: readonly Item[],
  wanted: readonly Wanted[],
  { output, noHeaders }: GetArgs,
): Promise<string | Refusal> {
  const objects = items.map(({ object }) => object);
  if (output?.format === "name") return items.map(({ kind, name }) => kindPrefix(kind) + name).join("\n");
  if (output?.format === "custom-columns") {
    const rows = await fillColumns(output.paths, objects, goText);
    return isRefusal(rows) ? rows : alignColumns(noHeaders ? rows : [output.headers, ...rows]).join("\n");
  }
  const one = isSingle(wanted) ? objects[0] : undefined;
  if (one !== undefined && items.length > 1) return refuseAmbiguous(items);
  if (output?.format === "jsonpath") return fillTemplate(output.template, one ?? asList(objects));
  if (output?.format === "json") return one === undefined ? jsonList(objects) : jsonText(one, 4);
  return one === undefined ? yamlList(objects) : yamlLines(one).join("\n");
}

async function yamlList(objects: readonly JsonObject[]): Promise<string> {
  const texts = await mapInSlices(objects, (object) => yamlLines([object]).join("\n"));
  return yamlLines(asList([]))
    .join("\n")
    .replace(" []", () => `\n${texts.join("\n")}`);
}

async function jsonList(objects: readonly JsonObject[]): Promise<string> {
  const texts = await mapInSlices(objects, (object) =>
    indented(jsonText(object, 4).split("\n"), " ".repeat(8)).join("\n"),
  );
  return jsonText(asList([]), 4).replace("[]", () => `[\n${texts.join(",\n")}\n    ]`);
}

const maxChoices = 5;

function refuseAmbiguous(items: readonly Item[]): Refusal {
  return withFixes(
    items.slice(0, maxChoices).map(({ namespace }) => ({ namespace: namespace ?? "" })),
    refuse(
      "ambiguous-target",
      `${items.length} namespaces have “${items[0]?.name}”.`,
      "Add the namespace: -n NAMESPACE",
    ),
  );
}
