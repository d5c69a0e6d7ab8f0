// Finds the variables of the shell that a context's plugin needs, since the bot passes it only those that are named.
import { errorMessage } from "../../core/text/error-message.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import { isInherited } from "../../integrations/kubernetes/credentials/approved-plugin.ts";
import { isSameCluster } from "../../integrations/kubernetes/survey/fingerprint.ts";
import { askCaller, type Caller } from "../../integrations/kubernetes/survey/survey.ts";
import { toVisit } from "./contexts.ts";
import type { Run } from "./run.ts";

/**
 * Signs in with fewer and fewer variables. Success is not enough: without its profile, a plugin may sign in as somebody
 * else. `wanted` is what the whole shell gave. Throws if the bot can't run the plugin at all.
 */
export async function neededVariables(run: Run, context: KubeContext, wanted: Caller): Promise<readonly string[]> {
  const shell = Object.entries(run.shell.env);
  const signIn = (names: readonly string[]): Promise<Caller> => {
    const env = Object.fromEntries(shell.filter(([name, value]) => isInherited(name, value) || names.includes(name)));
    return askCaller(toVisit(context, { env, hasTerminal: false }, run.kubeconfig));
  };
  const gives = async (names: readonly string[], user: string | null): Promise<boolean> => {
    const got = await signIn(names).catch(() => null);
    if (got === null || (user !== null && got.user !== user)) return false;
    return isSameCluster(got.fingerprint, wanted.fingerprint) !== false;
  };
  if (await gives([], wanted.user)) return [];
  run.questions.say("Looking for the variables that the context's plugin needs. It runs several times.");
  const names = shell.flatMap(([name, value]) =>
    /^[A-Za-z_]\w*$/.test(name) && !isInherited(name, value) ? name : [],
  );
  const again = await signIn(names).catch((cause: unknown) => {
    throw new Error(`the bot has no terminal, and without one this happens: ${errorMessage(cause)}`, { cause });
  });
  // Some user names hold the name of the session, which differs each time.
  const user = again.user === wanted.user ? wanted.user : null;
  return await withoutNeedless([], names.toSorted(), (some) => gives(some, user));
}

/** The part of `candidates` that must join `kept`. Halving takes about ten runs for each variable of a hundred. */
async function withoutNeedless(
  kept: readonly string[],
  candidates: readonly string[],
  works: (names: readonly string[]) => Promise<boolean>,
): Promise<readonly string[]> {
  if (candidates.length === 0 || (await works(kept))) return [];
  if (candidates.length === 1) return candidates;
  const [first, second] = [candidates.slice(0, candidates.length >> 1), candidates.slice(candidates.length >> 1)];
  const ofFirst = await withoutNeedless([...kept, ...second], first, works);
  return [...ofFirst, ...(await withoutNeedless([...kept, ...ofFirst], second, works))];
}
