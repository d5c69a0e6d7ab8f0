// Turns parsed YAML documents into Kubernetes objects: expands lists, and checks the required fields and names.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { pathText } from "../../core/json/path-text.ts";
import type { ManifestDocument, ReinterpretedValue } from "../../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse, withDetail } from "../../core/refusal.ts";
import type { Path } from "./errors.ts";
import { findHiddenCharacter } from "./hidden.ts";
import { checkOtherFile } from "./other-files.ts";
import { checkObjectForTemplate } from "./templates.ts";
import type { ParsedDocument } from "./to-json.ts";

/** An object within a document. */
interface Part {
  readonly read: ParsedDocument;
  readonly path: Path;
  readonly where: string;
}

/** A document that can map a path back to its source line. */
export interface LocatedDocument extends ManifestDocument {
  readonly lineAt: (path: Path) => number | null;
}

/** Expands `List`, and every other kind that ends in List and has items, as kubectl does. Nested lists are expanded too. */
export function expandObjects(read: ParsedDocument, index: number): readonly LocatedDocument[] | Refusal {
  return extractObjects(read.value, { read, path: [], where: "" }, index);
}

/** Accepts any map unchanged, as a document of an outside system. */
export function asMap(read: ParsedDocument, index: number): readonly LocatedDocument[] | Refusal {
  const { value } = read;
  const line = read.lineOf(value);
  if (!isJsonObject(value))
    return withDetail(
      { kind: "position", line },
      refuse("incomplete-object", `Document ${index} (line ${line}) is not a map.`, "Write it as key: value."),
    );
  const readAs = reinterpretedValues(value, { read, path: [], where: "" });
  return [{ index, line, content: value, lineAt: (path) => read.lineAt(path), readAs }];
}

function extractObjects(value: Json, { read, path }: Part, index: number): readonly LocatedDocument[] | Refusal {
  const line = read.lineOf(value);
  const where = `Document ${index} (line ${line})`;
  if (!isJsonObject(value))
    return withDetail(
      { kind: "position", line },
      refuse(
        "incomplete-object",
        `${where} is not a Kubernetes object.`,
        "A Kubernetes object starts with apiVersion and kind.",
      ),
    );
  if (textAt(value, "kind").endsWith("List") && Array.isArray(at(value, "items"))) {
    const documents: LocatedDocument[] = [];
    for (const [position, item] of listAt(value, "items").entries()) {
      const inner = extractObjects(item, { read, path: [...path, "items", position], where }, index);
      if (isRefusal(inner)) return inner;
      documents.push(...inner);
    }
    return documents;
  }
  const part = { read, path, where };
  const refusal = checkOtherFile(value, where) ?? checkObjectForTemplate(value, where) ?? checkComplete(value, part);
  if (refusal !== null) return withDetail({ kind: "position", line }, refusal);
  const readAs = reinterpretedValues(value, part);
  const lineAt = (inside: Path) => read.lineAt([...path, ...inside]);
  return [{ index, line, content: value, lineAt, ...(readAs.length === 0 ? {} : { readAs }) }];
}

/** The values that YAML reads differently from how they were typed. A Secret's are never shown. */
function reinterpretedValues({ kind }: JsonObject, { read, path }: Part): readonly ReinterpretedValue[] {
  if (kind === "Secret") return [];
  return read.otherwise
    .filter((entry) => path.every((step, index) => entry.path[index] === step))
    .map(({ path: whole, typed, value }) => ({ field: pathText(whole.slice(path.length)), typed, value }));
}

function checkComplete(value: JsonObject, part: Part): Refusal | null {
  const isGenerated = !at(value, "metadata", "name") && at(value, "metadata", "generateName") !== undefined;
  const requiredPaths = [["apiVersion"], ["kind"], ["metadata", isGenerated ? "generateName" : "name"]];
  for (const path of requiredPaths) {
    const found = at(value, ...path);
    const name = path.join(".");
    if (found === undefined || found === null || found === "")
      return refuse(
        "incomplete-object",
        `${part.where} lacks ${name}${misspelledKeyHint(value, path)}.`,
        `Add ${name}; a whole object has apiVersion, kind and metadata.name.`,
      );
  }
  for (const path of [...requiredPaths, ["metadata", "namespace"]]) {
    const refusal = checkName(at(value, ...path) ?? "", path, part);
    if (refusal !== null) return refusal;
  }
  return null;
}

/** Detects keys such as `+apiVersion`, `“kind”` and `Name`, typed instead of the right one. */
function misspelledKeyHint(value: JsonObject, path: readonly string[]): string {
  const expected = (path.at(-1) ?? "").toLowerCase();
  const map = path.length === 1 ? value : at(value, ...path.slice(0, -1));
  const similarKey = isJsonObject(map)
    ? Object.keys(map).find((key) => key.toLowerCase().includes(expected))
    : undefined;
  return similarKey === undefined || similarKey.toLowerCase() === "generatename" ? "" : `; it has “${similarKey}”`;
}

function checkName(found: Json, path: readonly string[], { read, path: parentPath, where }: Part): Refusal | null {
  const name = path.join(".");
  if (typeof found !== "string") {
    // Quote what was typed, because `0123` is read as 83.
    const typed = read.typedAt([...parentPath, ...path]) ?? String(found);
    const hint = typeof found === "object" ? "Give one name." : `Quote it: "${typed}".`;
    return refuse("incomplete-object", `${where}: ${name} is ${JSON.stringify(found)}, not a text.`, hint);
  }
  const hidden = findHiddenCharacter(found);
  if (hidden === null) return null;
  const message = `${where}: ${name} holds the invisible character ${hidden}.`;
  return refuse("bad-yaml", message, "Type the name by hand.");
}
