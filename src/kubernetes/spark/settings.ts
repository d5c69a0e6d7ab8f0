// Reads the settings of a Spark run from its spec and its sparkConf, and the number of executors that they ask for.
import { at, type JsonObject, textAt } from "../../core/json/json.ts";
import { parseQuantity } from "../../core/kube/parse-quantity.ts";
import { sparkMiB } from "./memory.ts";

/** A field of the spec, or a key of sparkConf. The first that is set counts. */
type Place = readonly string[] | string;
export type Reader = ReturnType<typeof createReader>;

export function createReader(spec: JsonObject) {
  const misread = new Set<string>();
  const reader =
    (parse: (text: string) => number | null, expected: string) =>
    (...places: readonly Place[]): number | null => {
      const place = places.find((item) => (at(spec, ...settingPath(item)) ?? "") !== "");
      if (place === undefined) return null;
      const text = String(at(spec, ...settingPath(place)));
      const value = parse(text);
      if (value === null)
        misread.add(`${[place].flat().join(".")} is “${text.slice(0, 40)}”, but Spark needs ${expected}.`);
      return value;
    };
  const amount = "a whole number with a unit, such as 4g or 1536m";
  return {
    misread,
    memory: reader(sparkMiB, amount),
    bytes: reader((text) => sparkMiB(text, "b"), amount),
    count: reader((text) => (/^\d{1,10}$/.test(text.trim()) ? Number(text) : null), "a whole number"),
    factor: reader((text) => (/^(\d+\.?\d*|\.\d+)$/.test(text.trim()) ? Number(text) : null), "a number such as 0.2"),
    cpu: reader(parseQuantity, "cores such as 2 or 500m"),
    isOn: (key: string) => textAt(spec, "sparkConf", key).trim().toLowerCase() === "true",
  };
}

const settingPath = (place: Place): readonly string[] => (typeof place === "string" ? ["sparkConf", place] : place);

export function executorCount(spec: JsonObject, read: Reader) {
  const hasFields = at(spec, "dynamicAllocation", "enabled") === true;
  if (!hasFields && !read.isOn("spark.dynamicAllocation.enabled")) {
    const count = read.count(["executor", "instances"], "spark.executor.instances") ?? 1;
    return { min: count, max: count, isDynamic: false };
  }
  // The operator passes on the fields only with `enabled`.
  const readLimit = (name: string) =>
    read.count(...(hasFields ? [["dynamicAllocation", name]] : []), `spark.dynamicAllocation.${name}`);
  return { min: readLimit("minExecutors") ?? 0, max: readLimit("maxExecutors"), isDynamic: true };
}
