// Wraps the surface to measure the duration and outcome of commands, votes, buttons and the App Home.
import type { Reply, Surface } from "../../core/ports/surface.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Metrics } from "./registry.ts";

/** In ms; only differences mean anything. */
export type Stopwatch = () => number;

type Kind = "command" | "ready" | "vote" | "form" | "button" | "home";

export function measuredSurface(surface: Surface, metrics: Metrics, stopwatch: Stopwatch): Surface {
  const temporary = async <T>(kind: Kind, work: Promise<T>, isRefused: (done: T) => boolean): Promise<T> => {
    const from = stopwatch();
    const done = await work;
    metrics.observe("countersign_answer_seconds", (stopwatch() - from) / 1_000, { surface: kind });
    const outcome = isRefused(done) ? "refused" : "ok";
    metrics.count("countersign_answers_total", { surface: kind, outcome });
    return done;
  };
  const refused = (reply: Reply): boolean => reply.kind === "refusal";
  return {
    ready(input) {
      const reply = surface.ready(input);
      return reply === null ? null : temporary("ready", reply, refused);
    },
    command: (input) => temporary("command", surface.command(input), refused),
    openVote: (...of) => temporary("form", surface.openVote(...of), isRefusal),
    vote: (input) => temporary("vote", surface.vote(input), refused),
    press: (...of) => temporary("button", surface.press(...of), refused),
    home: (account) => temporary("home", surface.home(account), isRefusal),
    ...(surface.incidentChannels === undefined ? {} : { incidentChannels: surface.incidentChannels }),
    answerPosted: (...of) => surface.answerPosted(...of),
    ...(surface.forms === undefined ? {} : { forms: surface.forms }),
    postAltered: (...of) => surface.postAltered(...of),
  };
}
