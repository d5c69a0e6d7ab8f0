// Says where a workload reads ConfigMaps differently after a change. That gives it other values, as `set config` would.

import { canonicalJson } from "../core/json/digest.ts";
import { type Json, listAt, mapAt, textAt } from "../core/json/json.ts";
import type { SameEffect } from "../core/policy/edited.ts";
import type { Difference } from "../core/records/object-change.ts";
import { valueAt } from "../kubernetes/edits.ts";
import { listEnv, variableName } from "../kubernetes/env/variables.ts";
import { findUses } from "../kubernetes/relations/config-map-uses.ts";
import { listTemplateContainers } from "../kubernetes/template-containers.ts";

interface Source {
  /** Equal for two sources that give the same keys to the same place. */
  readonly id: string;
  readonly configMap: string;
  /** null: any key. */
  readonly keys: readonly string[] | null;
}

/** A ConfigMap may get its values later, so none of them counts as known. */
export function configSourceEffects({ before, after }: Difference): readonly SameEffect[] {
  const old = listSources(before);
  const next = listSources(after);
  const changed = [...onlyIn(old, next), ...onlyIn(next, old)];

  return [...Map.groupBy(changed, ({ configMap }) => configMap)].map(([configMap, sources]) => {
    const areKnown = sources.every(({ keys }) => keys !== null);
    const names = areKnown ? new Set(sources.flatMap(({ keys }) => keys ?? [])) : [];
    return { verb: "set config", configMap, sets: [...names].map((key) => ({ key })), unknownArgs: ["data"] };
  });
}

function onlyIn(sources: readonly Source[], others: readonly Source[]): readonly Source[] {
  const ids = new Set(others.map(({ id }) => id));
  return sources.filter(({ id }) => !ids.has(id));
}

function listSources(workload: Json): readonly Source[] {
  return listTemplateContainers(mapAt(workload)).flatMap(({ name, path, container }) => {
    const volumes = listAt(valueAt(workload, path.slice(0, -2)), "volumes");
    const read = (part: Json, place: Json): readonly Source[] =>
      findUses({ containers: [part], volumes }).map(({ configMap, keys }) => ({
        id: canonicalJson([name, place, configMap, keys]),
        configMap,
        keys,
      }));

    // A later entry overrides an earlier one, so each depends on the whole list.
    const envFrom = listAt(container, "envFrom");
    const variables = listEnv(container).flatMap((variable) =>
      read({ env: [variable] }, variableName(variable)).map((source) => withKey(source, variableName(variable))),
    );
    const files = listAt(container, "volumeMounts").flatMap((mount) =>
      read({ volumeMounts: [mount] }, { mountPath: textAt(mount, "mountPath") }),
    );
    return [...read({ envFrom }, envFrom), ...variables, ...files];
  });
}

/** A variable overrides the key of its own name that `envFrom` gives. */
const withKey = (source: Source, key: string): Source => ({ ...source, keys: [...(source.keys ?? []), key] });
