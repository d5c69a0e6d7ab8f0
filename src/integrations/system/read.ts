// Turns the definition of a verb that reads from an outside system into an action for dispatch.

import { trackWait } from "../../core/async/waiting.ts";
import type { Message } from "../../core/messages/message.ts";
import type { SystemInstance, Systems } from "../../core/ports/systems.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { type AnyAction, defineRead } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { ArgsOf, Params } from "../../core/verbs/params.ts";
import type { ReadTraits } from "../../core/verbs/verb-traits.ts";
import {
  chooseInstance,
  instanceParams,
  type NamedSystem,
  placesOfInstance,
  portFor,
  type ServerChoice,
} from "./choose.ts";

export interface SystemRead<Port, P extends Params, F> extends ReadTraits {
  readonly name: string;
  readonly summary: string;
  readonly examples: readonly string[];
  readonly params: P;
  readonly observe: (port: Port, args: ArgsOf<P>, commandContext: CommandContext) => Promise<F | Refusal>;
  /** A pure function. `on` is the server that was queried. */
  readonly answer: (
    facts: F,
    args: ArgsOf<P>,
    on: Pick<SystemInstance, "name" | "title">,
    context: CommandContext,
  ) => Message | Refusal;
}

export function defineReadVerb<Port, P extends Params, F>(
  system: NamedSystem<Port>,
  { params, observe, answer, ...traits }: SystemRead<Port, P, F>,
): AnyAction {
  const choose = (systems: Systems, args: ServerChoice) => chooseInstance(system, systems, args);
  const action = defineRead({
    ...traits,
    params: { ...params, ...instanceParams(system.title) },
    needs: ["systems"],
    looksAt: async ({ systems }, args) => {
      const on = choose(systems, args as ServerChoice);
      return isRefusal(on) ? on : placesOfInstance(system.name, on);
    },
    observe: async ({ systems }, args, commandContext): Promise<{ facts: F; on: SystemInstance } | Refusal> => {
      const on = choose(systems, args as ServerChoice);
      if (isRefusal(on)) return on;
      const port = portFor(system, on, args as ServerChoice);
      const facts = await trackWait(on.title, observe(port, args as ArgsOf<P>, commandContext));
      return isRefusal(facts) ? facts : { facts, on };
    },
    answer: ({ facts, on }, args, context) => answer(facts, args as ArgsOf<P>, on, context),
  });
  return { ...(action as unknown as AnyAction), system: system.name };
}
