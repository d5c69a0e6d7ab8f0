// Gives the form of `set env` the variables of one container.

import { isRefusal } from "../../../core/refusal.ts";
import type { PresentEntry, PresentValues } from "../../../core/verbs/present-values.ts";
import { formatSource, listEnvFrom } from "../../../kubernetes/env/env-from.ts";
import { formatValueFrom, listEnv, variableName, variableText } from "../../../kubernetes/env/variables.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { readReferred } from "../../../kubernetes/live/rollouts.ts";
import { containerChoice } from "../edits/containers.ts";
import { formatNames } from "./wording.ts";

export const presentVariables: PresentValues = {
  params: ["variables"],
  read: async (clusters, target, given) => {
    const live = await readLive(clusters, target);
    const holder = isRefusal(live) ? live : ((await readReferred(clusters, live)) ?? live);
    if (isRefusal(holder)) return holder;
    const { container: chosen, choice } = containerChoice(holder.object, given.container);
    const container = chosen?.container ?? null;
    // Of several with one name, the last counts.
    const variables = new Map(listEnv(container).map((variable) => [variableName(variable), variable]));
    const entries = [...variables].map(([key, variable]): PresentEntry => {
      const value = variableText(variable);
      return value === null ? { key, value, source: `from ${formatValueFrom(variable)}` } : { key, value };
    });
    const sources = listEnvFrom(container).map(formatSource);
    return {
      values: { variables: { entries } },
      readFrom: [holder.ref],
      ...(choice && { choice }),
      ...(sources.length > 0 && { note: `Further variables come from ${formatNames(sources)}.` }),
    };
  },
};
