// Counts the executors that a Spark application or schedule may start, for a rule's limit on replicas.
import type { Kind, KubeObject } from "../../core/kube/kube.ts";
import { isSpark, isSuspended, runSpecOf } from "./application.ts";
import { createReader, executorCount } from "./settings.ts";

/** Spark's own default for `maxExecutors`. */
const noMaximum = 2 ** 31 - 1;

/** Returns null for any other kind. A suspended application asks for none, so no limit keeps anybody from stopping it. */
export function executorsAskedBy(kind: Kind, object: KubeObject | null): number | null {
  if (object === null || !isSpark(kind)) return null;
  if (isSuspended(object)) return 0;
  const spec = runSpecOf({ ...object, kind: kind.kind });
  const read = createReader(spec);
  const executors = executorCount(spec, read);
  const misread = [...read.misread];
  // Spark may read a count that the bot can't, such as “+500”.
  return misread.some((msg) => /^\S*(?:instances|maxExecutors) /.test(msg)) ? noMaximum : (executors.max ?? noMaximum);
}
