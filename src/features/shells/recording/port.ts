// Implements the port of the verbs `recordings` and `recording`.

import { mapInSlices } from "../../../core/async/event-loop.ts";
import type { Person } from "../../../core/person.ts";
import { unlimited } from "../../../core/ports/store.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { isOwner } from "../../../dispatch/api/output.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { ListedShell, Recordings } from "../model/recordings.ts";
import { findRecording, findShell, isExpired, mayWatch, shellPlace } from "./access.ts";
import { findHiddenGrants } from "./private-shells.ts";

export function recordingsPort(deps: Deps, person: Person): Recordings {
  return {
    list: (context) => listShells(deps, context),
    async placeOf(id) {
      const shell = await findShell(deps, person, id);
      return isRefusal(shell) ? shell : shellPlace(shell);
    },
    find: (id) => findRecording(deps, person, id),
  };
}

async function listShells(deps: Deps, context: CommandContext): Promise<readonly ListedShell[]> {
  const { person } = context;
  const shells = await deps.store.shells.list({ states: ["open", "ended"], limit: unlimited });

  const kept = shells.filter((shell) => !isExpired(deps, shell));
  const decided = await mapInSlices(kept, (shell) => ({ shell, mayWatch: mayWatch(deps, person, shell) }));
  const listed = decided.filter((item) => item.mayWatch || isOwner(item.shell.holder, person));

  const hidden = await findHiddenGrants(
    deps,
    context,
    listed.map(({ shell }) => shell),
  );
  return listed.filter(({ shell }) => !hidden.has(shell.grant));
}
