// Tracks whether Slack still accepts the bot's token, so that a revocation is noticed at once.
import { withTimeout } from "../../core/async/timeout.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import type { Api, TokenListener } from "./clients.ts";

export interface TokenWatch {
  readonly heard: TokenListener;
  /** The code with which Slack refuses the token, or null. Asks Slack where it has not answered for a while. */
  refusedWith(api: Api): Promise<string | null>;
}

/** About the interval of the health checks. Slack allows some hundred auth.test calls a minute. */
const cacheMs = 10_000;
/** A Slack that hangs must not hold up the other health checks. A later answer serves the next check. */
const answerWithinMs = 1_000;

export function watchToken({ clock, log }: { readonly clock: Clock; readonly log: Log }): TokenWatch {
  let code: string | null = null;
  let answeredAt = Number.NEGATIVE_INFINITY;
  let asking: Promise<unknown> | null = null;

  function ask(api: Api): Promise<unknown> {
    asking ??= api
      .call("auth.test", {})
      .catch(() => undefined)
      .finally(() => {
        asking = null;
      });
    return asking;
  }

  return {
    heard: (refusedWith) => {
      answeredAt = clock.now();
      if (refusedWith === code) return;
      if (refusedWith !== null)
        log.error("slack rejects the bot's token: the bot can't send messages", { code: refusedWith });
      else log.info("slack accepts the bot's token again");
      code = refusedWith;
    },
    refusedWith: async (api) => {
      const ageMs = clock.now() - answeredAt;
      // The client reports the result through `heard`. Without a response, the last known state stays.
      if (!(ageMs >= 0 && ageMs < cacheMs)) await withTimeout(clock, answerWithinMs, ask(api), () => undefined);
      return code;
    },
  };
}

/** The message and hint for a rejected token. */
export function tokenRefused(code: string): { readonly message: string; readonly hint: string } {
  return {
    message: `Slack rejects the bot's token (${code}), so the bot can't send messages or look up people.`,
    hint: "The bot's admin must reinstall the Slack app, set SLACK_BOT_TOKEN to the new token, and restart the bot.",
  };
}
