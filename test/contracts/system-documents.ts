// Sample manifests for the first example of each external system's verb that takes one.

import type { Manifests } from "../../src/core/ports/manifests.ts";
import type { AnyAction } from "../../src/core/verbs/action.ts";
import { defaultLimits } from "../../src/integrations/yaml/limits.ts";
import { parseManifest } from "../../src/integrations/yaml/parse.ts";

const documents: Readonly<Record<string, string>> = {
  "dataos apply":
    "{ name: export, version: v1, type: workflow, workflow: { dag: [{ name: a, spec: { stack: flare } }] } }",
};

export function withDocument({ name }: AnyAction, typed: Readonly<Record<string, string>>): typeof typed {
  const manifest = documents[name];
  return manifest === undefined ? typed : { ...typed, manifest };
}

/** Without a thread. */
export const manifests: Manifests = {
  read: async (text) => parseManifest(text, defaultLimits, "maps"),
  linesOf: async () => [],
};
