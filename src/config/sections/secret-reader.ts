// Defines `clusters[].secretReader`, and keeps that account out of the namespaces of bots and grants.

import type { Config } from "../../core/config/config.ts";
import * as s from "../../core/config/settings.ts";
import { isBotNamespace } from "../../core/kube/bot-pods.ts";
import { checkThatText } from "../checks.ts";

const checkNamespace = checkThatText(
  (written) => /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(written),
  "is not one namespace. Write its whole name, without *.",
);

export const secretReader = s.object(
  "A read-only account that lets people who may not read Secrets use Helm, `certificates` and `secrets`. Default: there is none.",
  ["namespaces"],
  {
    namespaces: s.names("The namespaces in which it may read all Secrets. Never the bot's or the grants'.", {
      check: (written) => [written].flat().flatMap(checkNamespace),
    }),
  },
);

export function secretReaderProblems({ clusters, access }: Config): readonly s.Problem[] {
  return clusters.flatMap(({ secretReader: reader, impersonation }, index) => {
    if (reader === undefined) return [];
    const path = ["clusters", index, "secretReader"];
    if (impersonation === undefined)
      return [{ path, message: "It needs “impersonation”. Without that, the bot reads Secrets with its own account." }];
    return reader.namespaces
      .filter((namespace) => namespace === access.namespace || isBotNamespace(namespace))
      .map((namespace) => ({
        path: [...path, "namespaces"],
        message: `Leave out “${namespace}”: it is for the tokens of a bot or of its grants.`,
      }));
  });
}
