// Sorts the rendered differences of an edit into the wanted fields, their inherent consequences, and everything else.
import { at, type Json } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { type Comparison, differences, identityOf, isNamed } from "./compare.ts";
import { hasValue, pathIn, valueIn } from "./goal.ts";
import { parseImage } from "./image.ts";
import type { Path } from "./leaves.ts";
import type { Search } from "./wanted.ts";

export interface Difference {
  readonly before: KubeObject;
  readonly after: KubeObject;
  readonly path: Path;
}

const startsWith = (path: Path, beginning: Path): boolean => beginning.every((step, index) => path[index] === step);

export const differencesIn = ({ changed }: Comparison): readonly Difference[] =>
  changed.flatMap(({ before, after }) => differences(before, after).map((path) => ({ before, after, path })));

export function isWanted({ before, after, path }: Difference, { workload, fields }: Search): boolean {
  if (!isNamed(after, workload)) return false;
  return fields.some((field) => {
    const wanted = pathIn(after, field);
    // A map that is new must hold nothing but wanted fields.
    const rest = differences(emptied(at(after, ...path)), at(after, ...path), path);
    const holdsOnlyWanted =
      at(before, ...path) === undefined &&
      rest.every((one) => fields.some((other) => pathIn(after, other).join() === one.join()));
    return hasValue(after, field) && startsWith(wanted, path) && (wanted.length === path.length || holdsOnlyWanted);
  });
}

/** The same maps without their scalars and lists. */
function emptied(value: Json | undefined): Json {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return null;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, emptied(item)]));
}

/** A label, an annotation or a variable of the same container that repeats the new version, or a checksum annotation. */
export function isInherent(
  { before, after, path }: Difference,
  changed: Comparison["changed"],
  search: Search,
): boolean {
  const [old, now] = [at(before, ...path), at(after, ...path)];
  const workload = changed.find((pair) => isNamed(pair.after, search.workload));
  if (typeof old !== "string" || typeof now !== "string" || workload === undefined) return false;
  const map = path.at(-3) === "metadata" ? path.at(-2) : null;
  if (map === "annotations" && /checksum|hash/i.test(String(path.at(-1)))) return true;
  return search.fields.some((field) => {
    if (field.path.at(-1) !== "image") return false;
    const container = pathIn(after, field).slice(0, -1);
    const isVariable = after === workload.after && startsWith(path, [...container, "env"]) && path.at(-1) === "value";
    const [from, to] = [spellings(String(valueIn(workload.before, field))), spellings(String(field.value))];
    const follows = from.some(
      (one, index) => one !== "" && to[index] !== undefined && old.replaceAll(one, () => to[index] ?? "") === now,
    );
    return follows && (isVariable || map === "labels" || map === "annotations");
  });
}

/** A label has at most 63 characters, and neither `@` nor `:`. */
function spellings(image: string): readonly string[] {
  const { tag, version } = parseImage(image);
  return [image, version, tag, tag.replace(/^v/, ""), version.replaceAll(/[@:]/g, "-").slice(0, 63)];
}

export function describe({ after, path }: Difference): string {
  const { kind, name } = identityOf(after);
  const steps = path.map((step, index) =>
    typeof step === "number" ? (at(after, ...path.slice(0, index + 1), "name") ?? step) : step,
  );
  return `${steps.slice(-3).join(".")} of ${kind} ${name}`;
}
