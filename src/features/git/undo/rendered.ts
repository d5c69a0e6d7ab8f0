// Hashes the parts of a commit's renders to which its undo is bound: the changed objects, and the hooks of its apps.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { RenderedParts } from "../../../core/records/git.ts";
import { runsInSync } from "../plan/binding.ts";
import { fingerprintOf } from "../plan/fingerprint.ts";

interface Render {
  readonly changed: readonly { readonly before: KubeObject; readonly after: KubeObject }[];
  readonly all: readonly KubeObject[];
}

export function hashRenderedParts(renders: readonly Render[], key: string): RenderedParts {
  const changed = renders.flatMap((render) => render.changed);
  const [before, after] = [changed.map((pair) => pair.before), changed.map((pair) => pair.after)];
  const hooks = renders.flatMap(({ all }) => all.filter((object) => runsInSync(object) && !after.includes(object)));
  const names = renders.flatMap(({ all }) => all.filter(runsInSync).map(formatHook)).sort();
  return {
    before: fingerprintOf(before, key),
    after: fingerprintOf(after, key),
    hooks: { names, fingerprint: fingerprintOf(hooks, key) },
  };
}

const formatHook = (hook: KubeObject): string =>
  `${textAt(hook, "kind")} ${textAt(hook, "metadata", "name") || textAt(hook, "metadata", "generateName")}`;
