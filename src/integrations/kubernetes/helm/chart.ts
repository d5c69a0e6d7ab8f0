// Turns the chart stored in a Helm release back into files that Helm can load.
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Assignment } from "../../../core/records/helm.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { parseClusterJson } from "../request.ts";

export type ChartFiles = ReadonlyMap<string, string | Uint8Array>;

const upgradeHint =
  "Upgrade it from the chart's source. To go back to a revision: `/ops helm rollback RELEASE REVISION`";
const maxFiles = 2_000;

export function chartFiles(release: JsonObject): ChartFiles | Refusal {
  const chart = mapAt(release, "chart");
  const subject = `The chart of Helm release ${textAt(release, "name")}`;
  if (hasSubcharts(release))
    return refuse(
      "unsupported-strategy",
      `${subject} has subcharts. Helm does not store them, so an upgrade would lose their objects.`,
      upgradeHint,
    );
  const stored = [...listAt(chart, "templates"), ...listAt(chart, "files")];
  const files = new Map<string, string | Buffer>(
    stored.map((file) => [textAt(file, "name"), Buffer.from(textAt(file, "data"), "base64")]),
  );
  if (files.size > maxFiles || ![...files.keys()].every(isInsideChart))
    return refuse(
      "unsupported-strategy",
      `${subject} has more than ${maxFiles} files, or one outside its directory.`,
      upgradeHint,
    );
  files.set("Chart.yaml", JSON.stringify(mapAt(chart, "metadata")));
  if (isJsonObject(chart.lock)) files.set("Chart.lock", JSON.stringify(chart.lock));
  files.set("values.yaml", JSON.stringify(mapAt(chart, "values")));
  if (textAt(chart, "schema") !== "") files.set("values.schema.json", Buffer.from(textAt(chart, "schema"), "base64"));
  if (!isSafeSchema(String(files.get("values.schema.json") ?? "{}")))
    return refuse(
      "unsupported-strategy",
      `${subject} has a values schema that is unreadable or refers to other files.`,
      upgradeHint,
    );
  return files;
}

function isInsideChart(name: string): boolean {
  const parts = name.split("/");
  return parts[0] !== "charts" && !/[\\\0]/.test(name) && parts.every((part) => !["", ".", ".."].includes(part));
}

/** Helm drops a subchart that is switched off, and only the lock still names it. Its condition may be any key. */
export function maySwitchOnSubchart(release: JsonObject, assignments: readonly Assignment[]): boolean {
  const names = listAt(release, "chart", "lock", "dependencies").map((dependency) => textAt(dependency, "name"));
  return (
    names.length > 0 &&
    assignments.some(({ path, value }) => value === true || value === null || names.includes(String(path[0])))
  );
}

/** Counts only enabled subcharts. A chart in `charts/` need not be declared. */
export function hasSubcharts(release: JsonObject): boolean {
  return (
    listAt(release, "chart", "metadata", "dependencies").length > 0 ||
    /^# Source: [^/\n]+\/charts\//m.test(textAt(release, "manifest")) ||
    listAt(release, "hooks").some((hook) => /^[^/]+\/charts\//.test(textAt(hook, "path")))
  );
}

export function isSafeSchema(text: string): boolean {
  const schema = parseClusterJson(text.replace(/^\uFEFF/, "") || "{}");
  return schema !== undefined && !refersOutside(schema);
}

/** Detects references to other files, which Helm would fetch from the bot's network or disk. */
function refersOutside(schema: Json): boolean {
  if (!isJsonObject(schema)) return listAt(schema).some(refersOutside);
  return Object.entries(schema).some(([key, value]) => {
    if (typeof value !== "string") return refersOutside(value);
    if (key === "$schema") return !/^https?:\/\/json-schema\.org\//.test(value);
    return /^\$\w*ref$/i.test(key) && !value.startsWith("#");
  });
}
