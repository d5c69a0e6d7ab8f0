// Describes a change of one Kubernetes object for cards, the policy and the digest.
import { fullName } from "../core/kube/kube.ts";
import type { PreviewedChange } from "../core/records/object-change.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { sidesOf } from "../kubernetes/omitted-zeros.ts";
import { exactDiff } from "../kubernetes/text-diff.ts";
import type { ChangeCardContent, ChangeView } from "./change-view.ts";
import { briefValue, operationLabelOf, operationLine, valueText } from "./format.ts";
import { holdsSecrets, objectContent } from "./object-content.ts";
import { placesOfChange } from "./object-places.ts";

export function objectView(change: PreviewedChange): ChangeView {
  const { object, operation, call } = change;
  const name = fullName(object);
  const exactName = `${name}${object.uid === "" ? "" : ` (uid ${object.uid.slice(0, 8)})`}`;
  const fields = () => {
    const { before, after } = sidesOf(change);
    return fieldDifferences(before, after);
  };
  const diff = () => {
    const { before, after } = sidesOf(change);
    return exactDiff(name, before, after);
  };
  return {
    name,
    exactName,
    recorded: name,
    lock: name,
    typed: object.name,
    diff,
    card: () => cardOf(change, exactName),
    text: () => diff() || `${name}: no visible field changes`,
    json: () => ({
      kind: "object",
      operation,
      object: {
        fullName: name,
        cluster: object.cluster,
        kind: object.kind.kind,
        namespace: object.namespace,
        name: object.name,
        uid: object.uid,
      },
      // The body is left out, because it may hold Secret values, and the fields below describe its effect.
      call: { method: call.method, path: call.path, query: call.query },
      fields: fields().map(({ path, before, after }) => ({ path, before: before ?? null, after: after ?? null })),
    }),
    lines: () => fields().map((one) => `${one.path}: ${briefValue(one.before)} → ${briefValue(one.after)}`),
    call: () => ({ content: { ...call, query: { ...call.query } }, says: `${call.method} ${call.path}` }),
    places: ({ environmentOf, namespace = object.namespace }) =>
      placesOfChange({ ...change, object: { ...object, namespace } }, environmentOf(object.cluster)),
    content: (under) => objectContent(change, under),
    holdsSecrets: holdsSecrets(change),
    risks: () => [],
  };
}

function cardOf(change: PreviewedChange, exactName: string): ChangeCardContent {
  const title = `${operationLabelOf(change)} ${exactName}`;
  if (change.operation !== "update") return { kind: "lines", title, lines: [] };
  const { before, after } = sidesOf(change);
  const lines = fieldDifferences(before, after).map(
    (field) =>
      (field.path === "operation" && operationLine(field)) ||
      `${field.path}: ${valueText(field.before)} → ${valueText(field.after)}`,
  );
  return { kind: "lines", title, lines: lines.length === 0 ? ["no visible field changes"] : lines };
}
