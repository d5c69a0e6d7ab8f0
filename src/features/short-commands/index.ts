// The short commands feature: a team's own words for commands, from the accepted configuration.

import type { ShortCommand } from "../../core/config/config.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { listUsable, type UsableShortCommand } from "./expand.ts";
import type { ListedShortCommand } from "./model/port.ts";
import { replyToShortCommand } from "./reply.ts";

/** Each accepted list is parsed once. */
const usableByList = new WeakMap<readonly ShortCommand[], readonly UsableShortCommand[]>();

function usableNow({ inForce, verbs }: Deps): readonly UsableShortCommand[] {
  const all = inForce().shortCommands;
  const usable = usableByList.get(all) ?? listUsable(all, verbs);
  usableByList.set(all, usable);
  return usable;
}

export const shortCommandsFeature: Feature = {
  name: "short-commands",
  ports: ({ deps }) => {
    const shortCommands = (): readonly ListedShortCommand[] =>
      usableNow(deps).map(({ fixed, ...short }) => ({ ...short, verb: fixed.action.name }));
    return () => ({ shortCommands });
  },
  expand: (deps, line) => replyToShortCommand(deps, line, usableNow(deps)),
};
