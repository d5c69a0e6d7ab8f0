// Spells a manifest's requests and limits as the API server stores them, to predict an object that no dry run has shown.
// Source: apimachinery pkg/api/resource/quantity.go, CanonicalizeBytes.

import { isJsonObject, type Json, type JsonObject, listAt, mapValues, textAt } from "../../core/json/json.ts";
import { parseQuantity } from "../../core/kube/parse-quantity.ts";

/** A custom resource, such as a Rollout, keeps what was written. */
export const withStoredAmounts = (workload: JsonObject): JsonObject =>
  textAt(workload, "apiVersion") === "apps/v1" ? mapValues(workload, respell) : workload;

function respell(value: Json, key: string): Json {
  if (Array.isArray(value)) return listAt(value).map((item) => respell(item, ""));
  if (!isJsonObject(value)) return value;
  if (key !== "resources") return mapValues(value, respell);
  const bounds = Object.entries(value).filter(([, map]) => map !== null && Object.keys(map).length > 0);
  return mapValues(Object.fromEntries(bounds), (map) => (isJsonObject(map) ? mapValues(map, storedAmount) : map));
}

/** The largest unit of the same family that leaves a whole number: `0.5` is `500m`, and `1.5Gi` is `1536Mi`. */
function storedAmount(written: Json): Json {
  const amount = parseQuantity(String(written));
  if (!amount) return amount === 0 ? "0" : written;
  const exponents = ["e15", "e12", "e9", "e6", "e3", "", "e-3"];
  const binary = String(written).endsWith("i") && Number.isInteger(amount) && ["Pi", "Ti", "Gi", "Mi", "Ki", ""];
  const units = binary || (/e\d/i.test(String(written)) ? exponents : ["P", "T", "G", "M", "k", "", "m"]);
  const spellings = units.map((unit) => `${Math.round(amount / (parseQuantity(`1${unit}`) ?? 1))}${unit}`);
  return spellings.find((text) => parseQuantity(text) === amount) ?? written;
}
