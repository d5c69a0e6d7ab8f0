// Decides who may watch a recording, and finds what the audit log says of its file.

import { at, numberAt, textAt } from "../../../core/json/json.ts";
import type { Person } from "../../../core/person.ts";
import { unlimited } from "../../../core/ports/store.ts";
import { recordingVerb, type WatchableRecording } from "../../../core/records/recording.ts";
import type { Shell } from "../../../core/records/shell.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { mayRead } from "../../../dispatch/api/reads.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { findHiddenGrants } from "./private-shells.ts";

export const shellPlace = ({ target: { cluster, namespace } }: Shell): Target => ({
  kind: "namespace",
  cluster,
  namespace,
  listed: "pod",
});

/** A removed cluster has no environment, so the rules that deny there would not match. */
export function mayWatch(deps: Deps, person: Person, shell: Shell): boolean {
  const isPerson = person.agent === undefined && person.runsAs === undefined;
  if (!isPerson || deps.clusters.get(shell.target.cluster) === null) return false;
  return mayRead(deps, person, { verb: recordingVerb, places: [shellPlace(shell)], args: { shell: shell.id } });
}

export const isExpired = ({ inForce, clock }: Deps, { end }: Shell): boolean =>
  end !== null && clock.now() >= end.at + inForce().recordings.keepForMs;

/** A shell that was opened, and that the person may know of. */
export async function findShell(deps: Deps, person: Person, id: string): Promise<Shell | Refusal> {
  const shell = await deps.store.shells.get(id);
  if (shell === null || shell.state === "waiting" || shell.state === "confirmed" || isExpired(deps, shell))
    return refuseMissing(deps, id);

  const hidden = await findHiddenGrants(deps, { person, channelId: "" }, [shell]);
  const incident = hidden.get(shell.grant);
  if (incident === undefined) return shell;
  return refuse("no-recording", `${id} belongs to the private incident ${incident}.`, "Ask a member to invite you.");
}

export async function findRecording(deps: Deps, person: Person, id: string): Promise<WatchableRecording | Refusal> {
  const shell = await findShell(deps, person, id);
  if (isRefusal(shell)) return shell;
  if (!mayWatch(deps, person, shell)) return refuseWatching(deps, shell);
  if (shell.end === null)
    return refuse("no-recording", `${id} has not ended, so its recording has no hash yet.`, "Ask again after its end.");

  const ends = await deps.store.audit.list({ request: shell.grant, code: "shell.ended", limit: unlimited });
  const { details = {} } = ends.find((record) => record.details.shell === id) ?? {};
  const sha256 = textAt(details, "sha256");
  if (sha256 === "")
    return refuse(
      "no-recording",
      `The audit log has no hash for ${id}: at its end, no recording could be read.`,
      `See \`/ops audit ${shell.grant}\``,
    );

  const file = { sha256, bytes: numberAt(details, 0, "bytes") };
  return { shell, file, isComplete: at(details, "isComplete") === true };
}

function refuseWatching({ clusters }: Deps, { id, target: { cluster } }: Shell): Refusal {
  if (clusters.get(cluster) !== null)
    return refuse(
      "no-rule",
      `The policy does not let you watch ${id}.`,
      `Only a rule with “verbs: ${recordingVerb}” permits this.`,
    );

  return refuse(
    "no-recording",
    `${id} ran in ${cluster}, which is no longer configured, so the policy can't decide who may watch it.`,
    "The bot's admin can add the cluster again.",
  );
}

function refuseMissing({ inForce }: Deps, id: string): Refusal {
  return refuse(
    "no-recording",
    `There is no recording of ${id}. Recordings are kept for ${formatDuration(inForce().recordings.keepForMs)}, and are not in backups.`,
    "List them: `/ops recordings`",
  );
}
