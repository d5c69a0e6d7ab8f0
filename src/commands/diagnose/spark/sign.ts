// The trouble of a Spark run, and the ways out that several kinds of it share.
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Short } from "../../../kubernetes/spark/advice.ts";
import type { Role } from "../../../kubernetes/spark/application.ts";
import type { Finding, Next } from "../finding.ts";
import { nameOf } from "../named.ts";

export interface Trouble extends Pick<Finding, "says" | "evidence" | "next"> {
  readonly slug: string;
  /** That show it. */
  readonly pods: readonly KubeObject[];
  readonly short?: { readonly role: Role; readonly part: Short };
}

export const offer = (app: KubeObject, label: string, verb: string, flags?: string): Next => ({
  ...{ kind: "run", label, verb: `spark ${verb}`, on: nameOf(app) },
  ...(flags === undefined ? {} : { flags }),
});
