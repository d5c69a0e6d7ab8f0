// Answers an AdmissionReview about exec, attach, port-forward or proxy to a pod.

import { at, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { requestAnnotation } from "../../core/kube/kube.ts";
import { isStreamAdmitted, type StreamAdmission, type StreamDeps } from "../../dispatch/admission/streams.ts";
import { formatStreamRefusal } from "../../kubernetes/streams/hint.ts";

/** Returns the refusal's message, which is the same whatever the cause, or null. */
export async function reviewStream(deps: StreamDeps, cluster: string, review: JsonObject): Promise<string | null> {
  const texts = (...path: readonly string[]) => listAt(review, ...path).filter((item) => typeof item === "string");
  const stream: StreamAdmission = {
    cluster,
    claim: textAt(review, "userInfo", "extra", requestAnnotation, 0),
    user: textAt(review, "userInfo", "username"),
    groups: texts("userInfo", "groups"),
    namespace: textAt(review, "namespace"),
    pod: textAt(review, "name"),
    subresource: textAt(review, "subResource"),
    container: textAt(review, "object", "container"),
    command: texts("object", "command"),
    stdin: at(review, "object", "stdin") === true,
    tty: at(review, "object", "tty") === true,
  };
  const isPod = textAt(review, "resource", "group") === "" && textAt(review, "resource", "resource") === "pods";
  return isPod && (await isStreamAdmitted(deps, stream)) ? null : formatStreamRefusal(deps.config.command, stream);
}
