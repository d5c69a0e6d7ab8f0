// Says that a rollout waits for a broken pod of a StatefulSet, and offers to delete it.

import type { RequestId } from "../../core/ids.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import { type Button, code, type Message, message, type Text } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";

export const brokenPodText = (pod: ObjectRef): Text => [
  "Pod ",
  code(pod.name),
  " is broken, and its StatefulSet replaces it only once it is deleted.",
];

/** The button creates a separate request for whoever presses it. */
export function deletionButton({ id }: Request, pod: ObjectRef): Button {
  const value = `delete ${fullName(pod)} because ${id} waits for it`;
  return { action: "run-command", label: "Plan to delete the broken pod", value };
}

interface BlockedUndo {
  /** The request that is undone, or whose time is over. */
  readonly change: RequestId;
  readonly pod: ObjectRef;
  readonly mentions: Text;
}

export function brokenPodMessage(undo: Request, { change, pod, mentions }: BlockedUndo): Message {
  const says = `The ${undo.undoes === undefined ? "return" : "undo"} of ${change} can't finish without you.`;
  return message(`${says} Pod ${pod.name} must be deleted.`, [
    { kind: "text", icon: "stop", text: [...mentions, `${says} `, ...brokenPodText(pod)] },
    { kind: "buttons", buttons: [deletionButton(undo, pod)] },
  ]);
}
