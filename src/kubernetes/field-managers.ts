// Who declared an object's fields before, as `kubectl apply --server-side` takes it over (client-go util/csaupgrade).
import { isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import { fieldManager } from "../core/kube/kube.ts";
import { lastAppliedAnnotation } from "./normalise.ts";
import { type Fields, owns, union, withoutGivenUp } from "./owned-fields.ts";

/**
 * The manager of every `apply`. By this name alone the API server compares with the last-applied annotation, keeps it current,
 * and lets kubectl's next apply go on where ours ended (apimachinery, managedfields/internal/lastapplied*.go).
 */
export const applyManager = "kubectl";

/** Holds the annotation, as kubectl has it, so that giving the other fields up does not take it away. */
export const annotationManager = "kubectl-last-applied";
const annotationPath = ["f:metadata", "f:annotations", `f:${lastAppliedAnnotation}`];
const annotationField: Fields = { "f:metadata": { "f:annotations": { [`f:${lastAppliedAnnotation}`]: {} } } };

const fieldsOf = (entry: Json): Fields => mapAt(entry, "fieldsV1");
const isMain = (entry: Json): boolean => textAt(entry, "subresource") === "";
const isApply = (entry: Json): boolean => textAt(entry, "operation") === "Apply";
const isOurs = (entry: Json): boolean => isMain(entry) && isApply(entry) && textAt(entry, "manager") === applyManager;

/** Entries whose fields an apply gives up where the manifest no longer has them. */
interface Earlier {
  readonly entries: readonly Json[];
  readonly others: readonly Json[];
}

/**
 * Client-side appliers are those who wrote the last-applied annotation by an update; before there was `applyManager`, this bot
 * applied under its own name.
 */
function earlierAppliers(object: JsonObject): Earlier {
  const all = listAt(object, "metadata", "managedFields");
  const clientSide = new Set(
    all
      .filter((entry) => !isApply(entry) && owns(fieldsOf(entry), annotationPath))
      .map((entry) => textAt(entry, "manager")),
  );
  const isEarlier = (entry: Json): boolean =>
    isMain(entry) &&
    (isApply(entry) ? textAt(entry, "manager") === fieldManager : clientSide.has(textAt(entry, "manager")));
  return { entries: all.filter(isEarlier), others: all.filter((entry) => !isEarlier(entry)) };
}

/**
 * What the fields of earlier appliers come to under `applyManager`, for a manifest of that version; null where there is nothing
 * to take over. As in kubectl, only fields of the same version are joined, and the rest has no owner afterwards.
 */
export function takenOver(object: JsonObject, apiVersion: string): readonly Json[] | null {
  const { entries, others } = earlierAppliers(object);
  const [latest] = entries;
  if (!isJsonObject(latest)) return null;
  const own = others.find(isOurs);
  const version = own === undefined ? apiVersion : textAt(own, "apiVersion");
  const fields = entries
    .filter((entry) => textAt(entry, "apiVersion") === version)
    .map(fieldsOf)
    .reduce(union, own === undefined ? {} : fieldsOf(own));
  const { subresource: _none, ...words } = latest;
  const joined: JsonObject = {
    ...(isJsonObject(own) ? own : { ...words, manager: applyManager, operation: "Apply", apiVersion: version }),
    fieldsV1: fields,
  };
  const rest = others.filter((entry) => entry !== own);
  const isKept = rest.some((entry) => isApply(entry) && owns(fieldsOf(entry), annotationPath));
  const holdsAnnotation = textAt(object, "metadata", "annotations", lastAppliedAnnotation) !== "" && !isKept;
  const holder: JsonObject = {
    ...joined,
    manager: annotationManager,
    fieldsV1: annotationField,
  };
  return [...(Object.keys(fields).length === 0 ? [] : [joined]), ...(holdsAnnotation ? [holder] : []), ...rest];
}

/** Without what is given up by taking over: `applied` is what the server made of a manifest with the earlier entries in place. */
export function withoutEarlier(applied: JsonObject): JsonObject {
  const { entries, others } = earlierAppliers(applied);
  const version = textAt(others.find(isOurs), "apiVersion");
  const givenUp = entries
    .filter((entry) => textAt(entry, "apiVersion") === version)
    .map(fieldsOf)
    .reduce(union, {});
  return withoutGivenUp(applied, givenUp, others.map(fieldsOf).map(asStored).reduce(union, annotationField));
}

/** A Secret keeps what is written as `stringData` in `data`. */
function asStored({ "f:stringData": written, ...fields }: Fields): Fields {
  return isJsonObject(written) ? union(fields, { "f:data": written }) : fields;
}

/** Who it is, of `"kubectl-edit" using apps/v1`. */
export function managerWords(owner: string): string {
  const name = /^"([^"]*)"/.exec(owner)?.[1] ?? owner;
  return name === fieldManager ? "an earlier request here" : name;
}
