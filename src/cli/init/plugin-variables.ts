// Finds the variables of the shell that a context's plugin needs, since the bot passes it only those that are named.
import { errorMessage } from "../../core/text/error-message.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import { isInherited } from "../../integrations/kubernetes/credentials/approved-plugin.ts";
import { isSameCluster } from "../../integrations/kubernetes/survey/fingerprint.ts";
import { askCaller, type Caller } from "../../integrations/kubernetes/survey/survey.ts";
import { surveyOptions } from "./contexts.ts";
import type { InitContext } from "./run.ts";

/**
 * Signs in with fewer and fewer variables. Success is not enough: without its profile, a plugin may sign in as somebody
 * else. `expected` is the result with the whole shell. Throws if the bot can't run the plugin at all.
 */
export async function neededVariables(
  run: InitContext,
  context: KubeContext,
  expected: Caller,
): Promise<readonly string[]> {
  const shell = Object.entries(run.shell.env);
  const signIn = (names: readonly string[]): Promise<Caller> => {
    const env = Object.fromEntries(shell.filter(([name, value]) => isInherited(name, value) || names.includes(name)));
    return askCaller(surveyOptions(context, { env, hasTerminal: false }, run.kubeconfig));
  };
  const signsInAs = async (names: readonly string[], user: string | null): Promise<boolean> => {
    const caller = await signIn(names).catch(() => null);
    if (caller === null || (user !== null && caller.user !== user)) return false;
    return isSameCluster(caller.fingerprint, expected.fingerprint) !== false;
  };
  if (await signsInAs([], expected.user)) return [];
  run.questions.say("Looking for the variables that the context's plugin needs. It runs several times.");
  const names = shell.flatMap(([name, value]) =>
    /^[A-Za-z_]\w*$/.test(name) && !isInherited(name, value) ? name : [],
  );
  const secondCaller = await signIn(names).catch((cause: unknown) => {
    throw new Error(`the bot has no terminal, and without one this happens: ${errorMessage(cause)}`, { cause });
  });
  // Some user names contain the session's name, which differs each time.
  const user = secondCaller.user === expected.user ? expected.user : null;
  return await bisectNeeded([], names.toSorted(), (subset) => signsInAs(subset, user));
}

/** Returns the candidates that are needed besides `kept`. Bisecting takes about ten runs per needed variable in a hundred. */
async function bisectNeeded(
  kept: readonly string[],
  candidates: readonly string[],
  works: (names: readonly string[]) => Promise<boolean>,
): Promise<readonly string[]> {
  if (candidates.length === 0 || (await works(kept))) return [];
  if (candidates.length === 1) return candidates;
  const [first, second] = [candidates.slice(0, candidates.length >> 1), candidates.slice(candidates.length >> 1)];
  const neededInFirst = await bisectNeeded([...kept, ...second], first, works);
  return [...neededInFirst, ...(await bisectNeeded([...kept, ...neededInFirst], second, works))];
}
