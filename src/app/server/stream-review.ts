// Answers an AdmissionReview about exec, attach, port-forward or proxy to a pod.

import type { Json } from "../../core/json/json.ts";
import { at, type Kube, listAt, textAt } from "../../core/kube/fields.ts";
import { requestAnnotation } from "../../core/kube/kube.ts";
import type { AdmissionRequest } from "../../core/kube/shapes.ts";
import { StoreUnavailable } from "../../core/ports/store.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isStreamAdmitted, type StreamAdmission, type StreamDeps } from "../../dispatch/admission/streams.ts";
import { formatStreamRefusal } from "../../kubernetes/streams/hint.ts";

/** Anybody can call the webhook, so these name no path, host or audit entry. */
const outages: Partial<Record<Refusal["code"], string>> = {
  "store-unavailable": "its disk is full or its database is down, so it can't write its audit log",
  "audit-unavailable": "it can't verify or sign its audit log",
  "clock-jumped": "its clock is wrong",
  "clock-differs": "its clock is wrong",
  "starting-anew": "it is restarting",
};

function formatOutage({ config }: StreamDeps, code: Refusal["code"]): string {
  const why = outages[code] ?? "it refuses all changes";
  return `The bot allows no connection to a pod now: ${why}. Tell the bot's admin. For details, type in Slack: ${config.command} status`;
}

/** Returns the refusal's message, or null. The message says nothing about any request or grant. */
export async function reviewStream(
  deps: StreamDeps,
  cluster: string,
  review: Kube<AdmissionRequest>,
): Promise<string | null> {
  const texts = (list: readonly Json[]): string[] => list.filter((item) => typeof item === "string");
  const stream: StreamAdmission = {
    cluster,
    claim: textAt(review, "userInfo", "extra", requestAnnotation, 0),
    user: textAt(review, "userInfo", "username"),
    groups: texts(listAt(review, "userInfo", "groups")),
    namespace: textAt(review, "namespace"),
    pod: textAt(review, "name"),
    subresource: textAt(review, "subResource"),
    container: textAt(review, "object", "container"),
    command: texts(listAt(review, "object", "command")),
    stdin: at(review, "object", "stdin") === true,
    tty: at(review, "object", "tty") === true,
  };
  const isPod = textAt(review, "resource", "group") === "" && textAt(review, "resource", "resource") === "pods";
  try {
    if (isPod && (await isStreamAdmitted(deps, stream))) return null;
  } catch (error) {
    if (!(error instanceof StoreUnavailable)) throw error;
    return formatOutage(deps, "store-unavailable");
  }

  const blocker = deps.checkChangesAllowed();
  return blocker === null ? formatStreamRefusal(deps.config.command, stream) : formatOutage(deps, blocker.code);
}
