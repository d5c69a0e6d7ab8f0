// Renders the conditions of an object of any kind, those that report a problem first.
import { type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { bold, type Piece } from "../../../core/messages/message.ts";

/** Conditions have no common polarity, so only well-known types are judged. */
const goodWhenTrue = /^(?:\w*Ready|Available|Progressing|Healthy|Synced|PodScheduled|Established|Accepted|Programmed)$/;
const badWhenTrue = /^(?:Failed|ReplicaFailure|Degraded|Stalled|InvalidSpec|\w+Error)$/;

function isProblem(condition: Json): boolean {
  const [type, status] = [textAt(condition, "type"), textAt(condition, "status")];
  return status === "True" ? badWhenTrue.test(type) : goodWhenTrue.test(type);
}

export function conditionLines(object: KubeObject): readonly Piece[] {
  return listAt(object, "status", "conditions")
    .filter((one) => textAt(one, "type") !== "")
    .toSorted((a, b) => Number(isProblem(b)) - Number(isProblem(a)))
    .map((one): Piece => {
      const said = ["status", "reason", "message"].map((key) => textAt(one, key)).filter((text) => text !== "");
      const type = bold(textAt(one, "type"));
      return isProblem(one)
        ? { kind: "text", icon: "warn", text: [type, `: ${said.join(" · ")}`] }
        : { kind: "text", text: [type, `: ${said.slice(0, 2).join(" · ")}`] };
    });
}
