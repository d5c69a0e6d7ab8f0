// Follows changed ConfigMaps and Secrets to their users. It resumes from the stored request, also after a crash.

import { backoffMs } from "../../core/async/backoff.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { ConfigGoal, ConfigUser, ConfigValues, UserEffect } from "../../core/records/config-users.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { isTransient } from "../../dispatch/api/execution.ts";
import type { FeatureGoals, GoalWatcher } from "../../dispatch/feature.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";
import { hashValues } from "./model/values.ts";
import { record } from "./record.ts";
import { type RestartTask, restartOnce } from "./restart.ts";
import { watchOthersRestart, watchRestart } from "./rollouts.ts";

const retryBackoff = { firstMs: 250, maxMs: 5_000 };

interface FollowTask extends RestartTask {
  readonly goal: ConfigGoal;
  readonly signal: AbortSignal;
}

export const followUsers: GoalWatcher<FeatureGoals["config"]> = async (execution, goal, { request, signal }) => {
  if (request.execution === null) throw new Error(`${request.id} has not run`);
  const { runner, fence } = request.execution;
  const task = { execution, deps: execution.deps, id: request.id, holder: { runner, fence }, signal, goal };
  const configMaps = await withRetries(task, () => readAll(task));
  if (isRefusal(configMaps)) return stopped(task, configMaps);
  const times = new Map<ConfigUser, string>();
  for (const user of withEffect(goal, "restart")) {
    const time = await withRetries(task, async () => {
      const now = await readAll(task);
      return isRefusal(now) ? now : restartOnce(task, user.object);
    });
    if (isRefusal(time)) return stopped(task, time);
    times.set(user, time);
  }
  const context = {
    execution,
    request,
    signal,
    watch: goal.watch,
    configMaps,
    hasSecrets: sources(goal).some(isSecret),
  };
  const outcomes = await Promise.all([
    ...[...times].map(([user, time]) => watchRestart(context, user, time)),
    ...withEffect(goal, "owner", "reloader").map((user) => watchOthersRestart(context, user)),
  ]);
  // A rollout that hung on these values may have ended because somebody set others.
  const isReached = outcomes.length > 0 && outcomes.every(({ kind }) => kind === "reached");
  const current = isReached ? await withRetries(task, () => readAll(task)) : null;
  if (isRefusal(current))
    return { kind: "aborted", message: `${formatSubject(goal, "was", "were")} written. ${current.message}` };
  const watched = [...times.keys(), ...withEffect(goal, "owner", "reloader")];
  return summarize(goal, signal.aborted ? withUnfinished(watched, outcomes) : outcomes);
};

const withEffect = ({ users }: ConfigGoal, ...effects: readonly UserEffect[]): readonly ConfigUser[] =>
  users.filter(({ effect }) => effects.includes(effect));

const formatNames = (users: readonly ConfigUser[]): string =>
  users.map(({ object }) => `${object.kind.kind} ${object.name}`).join(", ");

const sources = (goal: ConfigGoal): readonly ConfigValues[] => [goal, ...(goal.others ?? [])];

const isSecret = ({ object }: ConfigValues): boolean => object.kind.kind === "Secret";

const formatSubject = (goal: ConfigGoal, one: string, several: string): string =>
  goal.others === undefined ? `The ${goal.object.kind.kind} ${one}` : `The values ${several}`;

/** Returns the ConfigMaps. A Secret is compared only if the bot may read it back. */
async function readAll(task: FollowTask): Promise<readonly JsonObject[] | Refusal> {
  const configMaps: JsonObject[] = [];
  for (const source of sources(task.goal)) {
    const read = await readChanged(task, source);
    if (isRefusal(read) && !(isSecret(source) && read.code === "cluster-forbids")) return read;
    if (!isRefusal(read) && !isSecret(source)) configMaps.push(read);
  }
  return configMaps;
}

/** Refuses unless the object has the approved values, so that no restart brings others to the pods. */
async function readChanged({ execution }: RestartTask, source: ConfigValues): Promise<JsonObject | Refusal> {
  const { object: ref, keys, values } = source;
  const cluster = requireCluster(execution.clusters, ref.cluster);
  const object = isRefusal(cluster) ? cluster : await cluster.readToWrite(ref);
  if (isRefusal(object)) return object;
  const isSame = object !== null && ["", textAt(object, "metadata", "uid")].includes(ref.uid);
  if (isSame && hashValues(object, keys) === values) return object;
  return refuse("plan-drifted", `Somebody has changed ${fullName(ref)} again.`, "");
}

const mayPass = (refusal: Refusal): boolean =>
  isTransient(refusal) || refusal.code === "audit-unavailable" || refusal.code === "target-locked";

/** Waits for a halt, a freeze, an outage or another request's write to end, for as long as the request is watched. */
async function withRetries<T>(task: FollowTask, attempt: () => Promise<T | Refusal>): Promise<T | Refusal> {
  let last = refuse("busy", "The watch ended.", "");
  for (let tries = 0; !task.signal.aborted; tries += 1) {
    const result = await attempt();
    if (!isRefusal(result) || !mayPass(result)) return result;
    if (result.code !== "busy" && result.message !== last.message)
      await record(task, {
        says: `${formatSubject(task.goal, "is", "are")} changed. The restarts wait: ${result.message}`,
      });
    last = result;
    await task.deps.clock.wait(backoffMs(tries, retryBackoff), task.signal);
  }
  return last;
}

/** An earlier process may have made some of the restarts. */
async function stopped({ deps, id, goal }: FollowTask, why: Refusal): Promise<GoalOutcome> {
  const sent = (await deps.store.requests.get(id))?.execution?.restarts ?? [];
  const done = sent.filter(({ isDone }) => isDone).map(({ object }) => object);
  const left = withEffect(goal, "restart").filter(({ object }) => !done.includes(fullName(object)));
  const [first] = left;
  const kind = mayPass(why) || why.code === "request-over" ? "aborted" : "failed";
  const rest = first && ` Not restarted: ${formatNames(left)}. Type \`/ops restart ${typedName(first.object)}\``;
  return { kind, message: `${formatSubject(goal, "was", "were")} written. ${why.message}${rest ?? ""}` };
}

/** `outcomes` has one entry for each user. Those whose watch was ended share one sentence. */
function withUnfinished(users: readonly ConfigUser[], outcomes: readonly GoalOutcome[]): readonly GoalOutcome[] {
  const isCut = (user: ConfigUser, index: number): boolean =>
    outcomes[index]?.kind === "aborted" && user.effect === "restart" && !isRollout(user.object);
  const unfinished = users.filter(isCut);
  if (unfinished.length === 0) return outcomes;

  const rest = users.flatMap((user, index) => (isCut(user, index) ? [] : (outcomes[index] ?? [])));
  return [...rest, { kind: "aborted", message: `Restarted, and not seen to finish: ${formatNames(unfinished)}.` }];
}

function summarize(goal: ConfigGoal, outcomes: readonly GoalOutcome[]): GoalOutcome {
  const blocked = withEffect(goal, "blocked");
  const all: readonly GoalOutcome[] =
    blocked.length === 0
      ? outcomes
      : [...outcomes, { kind: "aborted", message: `Still with the old values: ${formatNames(blocked)}.` }];
  const kind = (["failed", "aborted"] as const).find((bad) => all.some((outcome) => outcome.kind === bad));
  const names = sources(goal).map(({ object }) => `${object.kind.kind} ${object.name}`);
  const changed = `${formatList(names, 4)} ${names.length === 1 ? "has" : "have"} the new values.`;
  if (kind !== undefined) {
    const problems = all.filter((outcome) => outcome.kind !== "reached").map(({ message }) => message);
    return { kind, message: [changed, ...problems].join(" ") };
  }
  const line = (heading: string, ...effects: readonly UserEffect[]): readonly string[] =>
    withEffect(goal, ...effects).length === 0 ? [] : [`${heading}: ${formatNames(withEffect(goal, ...effects))}.`];
  const lines = [
    ...line("Rolled out with them", "restart", "owner", "reloader"),
    ...line("Not restarted, and the kubelet refreshes the files", "files"),
    ...line("With the next run", "next-run", "reloader-run"),
    ...line("Still with the old values", "keeps"),
  ];
  return { kind: "reached", message: [changed, ...lines].join(" ") };
}
