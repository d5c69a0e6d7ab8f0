// Adds a note to an external system's answer about a Deployment whose pods are named after a Rollout.

import { typedName } from "../../../core/kube/kube.ts";
import type { Message, Part } from "../../../core/messages/message.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { rolloutsRunning } from "../../../kubernetes/live/with-rollouts.ts";

/** How long the answer waits for the cluster, which may be down while its metrics are not. */
const timeoutMs = 500;

/** Wraps a read verb that has a `target` parameter and finds pods by the target's name. */
export function withRunByNote(verb: AnyAction): AnyAction {
  return {
    ...verb,
    needs: [...new Set([...verb.needs, "clusters", "clock"] as const)],
    async observe(ports: Pick<Ports, "clusters" | "clock">, args: { readonly target?: Target }, commandContext) {
      const [facts, note] = await Promise.all([
        verb.observe?.(ports, args, commandContext),
        readRolloutNote(ports, args.target),
      ]);
      const answer = isRefusal(facts) ? facts : verb.answer?.(facts, args, commandContext);
      if (answer === undefined || note === null) return answer;
      if (isRefusal(answer)) return { ...answer, message: `${answer.message} ${note}` };
      const part: Part = { kind: "text", icon: "warn", text: [note] };
      return { ...answer, parts: [part, ...answer.parts] };
    },
    answer: (message: Message) => message,
  };
}

async function readRolloutNote(
  { clusters, clock }: Pick<Ports, "clusters" | "clock">,
  target?: Target,
): Promise<string | null> {
  if (target?.kind !== "object") return null;
  const { object } = target;
  const timerControl = new AbortController();
  const timeout = clock.wait(timeoutMs, timerControl.signal).then(() => []);
  const rollouts = await Promise.race([rolloutsRunning(clusters.get(object.cluster), object), timeout]);
  timerControl.abort();
  const rollout = rollouts.find(({ ref }) => ref.name !== object.name);
  if (rollout === undefined) return null;
  return `The pods of ${object.name} are run by Rollout ${rollout.ref.name}, and have its name. To see them, ask about ${typedName(rollout.ref)}.`;
}
