// Names the fields in which the pod template after a rollback differs from the one that was to come back.
import { type JsonObject, mapAt } from "../core/json/json.ts";
import { rolloutHash } from "./argo-rollout.ts";
import { type FieldDifference, fieldDifferences } from "./diff.ts";
import { withoutRestartTime } from "./history.ts";

/** `before` is the outcome's value, and `after` the one that was promised. */
export function templateDifferences(outcome: JsonObject, wanted: JsonObject): readonly FieldDifference[] {
  return fieldDifferences(comparable(outcome), comparable(wanted)).filter(
    ({ before, after }) => !isEmpty(before) || !isEmpty(after),
  );
}

/**
 * Controllers derive the hash labels from the rest, and the restart's date only makes new pods start.
 * With both maps present, each label and annotation is a difference of its own.
 */
function comparable(template: JsonObject): JsonObject {
  const plain = withoutRestartTime(template);
  const { [rolloutHash]: _hash, ...labels } = mapAt(plain, "metadata", "labels");
  const annotations = mapAt(plain, "metadata", "annotations");
  return { ...plain, metadata: { ...mapAt(plain, "metadata"), labels, annotations } };
}

/** The server stores an empty map or list as it stores none. */
const isEmpty = (value: FieldDifference["before"]): boolean =>
  value === undefined || value === null || (typeof value === "object" && Object.keys(value).length === 0);

/** More would not fit in one of Slack's sections. */
const maxNamed = 25;

/** Names no value, since one may be a secret. `from` is like "revision 41 of checkout". */
export function notRestoredLines(from: string, differences: readonly FieldDifference[]): readonly string[] {
  if (differences.length === 0) return [];
  const more = differences.length > maxNamed ? [`and ${differences.length - maxNamed} more fields differ`] : [];
  return [`Not restored from ${from}: ${[...differences.slice(0, maxNamed).map(describeField), ...more].join("; ")}.`];
}

function describeField({ path, before, after }: FieldDifference): string {
  const [, map, plain, quoted] = /^metadata\.(label|annotation)s(?:\.(.+)|\["(.+)"\])$/.exec(path) ?? [];
  const field = map === undefined ? path.replace(/^spec\./, "") : `pod ${map} ${plain ?? quoted}`;
  if (isEmpty(after)) return `${field} stays`;
  return `${field} ${isEmpty(before) ? "is missing" : "has another value"}`;
}
