// Asks Slack whose token the bot has. Until that is the workspace that the bot works with, no other call is sent.
import { WebAPIPlatformError } from "@slack/web-api";
import type { Api } from "./clients.ts";
import type { StartWait } from "./start-wait.ts";
import { retryUntilAnswered, type UntilAnsweredPorts } from "./until-answered.ts";
import { fetchWorkspace, isSameBot, type SlackWorkspace } from "./workspace.ts";

export interface Confirmation {
  /** What the bot works with: Slack's answer, or the stored workspace if that did not come in time. */
  readonly home: SlackWorkspace;
  /** Slack's answer, whenever it comes. Rejects if Slack rejects the token. */
  readonly answered: Promise<SlackWorkspace>;
  /** Resolves once Slack has named the workspace and the bot of `home`. Never rejects. */
  readonly confirmed: Promise<void>;
  isConfirmed(): boolean;
  /** Until then, its calls fail at once, with the error of the last question. So callers tell an outage from a refusal as always. */
  wrap(api: Api): Api;
}

export interface StoredStart {
  readonly workspace: SlackWorkspace;
  readonly wait: StartWait;
}

/** Without `stored`, it waits until Slack answers. Throws if Slack rejects the token while it waits. */
export async function confirmWorkspace(
  api: Api,
  ports: UntilAnsweredPorts,
  stored: StoredStart | undefined,
): Promise<Confirmation> {
  let lastError: unknown = new Error("Slack has not answered yet");
  const answered = retryUntilAnswered(ports, () =>
    fetchWorkspace(api).catch((error: unknown) => {
      lastError = error;
      throw error;
    }),
  );
  const home = await (stored === undefined ? answered : stored.wait(answered, stored.workspace));

  let isConfirmed = false;
  const confirmed = Promise.withResolvers<void>();
  const compare = (answer: SlackWorkspace): void => {
    isConfirmed = isSameBot(answer, home);
    if (isConfirmed) confirmed.resolve();
    else lastError = new WebAPIPlatformError({ ok: false, error: "invalid_auth" });
  };
  answered.then(compare, () => undefined);

  return {
    home,
    answered,
    confirmed: confirmed.promise,
    isConfirmed: () => isConfirmed,
    wrap: (inner) => ({ call: (method, args) => (isConfirmed ? inner.call(method, args) : Promise.reject(lastError)) }),
  };
}
