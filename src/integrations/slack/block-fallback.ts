// Sends a message or a view again with older blocks when Slack refuses the newer ones.
// It wraps the Web API and the response_url, so that no caller can forget it.
import type { KnownBlock } from "@slack/types";
import type { Clock } from "../../core/ports/clock.ts";
import type { Log } from "../../core/ports/log.ts";
import { type BlockSupport, responseUrl } from "./block-support.ts";
import type { Api } from "./clients.ts";
import { toFailure } from "./failure.ts";
import { isNewerBlock, olderBlocks } from "./render/older-blocks.ts";
import { type RespondOutcome, respondTo } from "./respond.ts";

type Arguments = Readonly<Record<string, unknown>>;

export interface Fallback {
  readonly support: BlockSupport;
  readonly clock: Pick<Clock, "now">;
  readonly log: Log;
}

/** Slack's codes that can be about blocks. A view with invalid blocks is `invalid_arguments`. */
const blockErrors = /block|table|^invalid_arguments$|^view_too_large$|^feature_not_enabled$/;
/** Slack has returned these errors for blocks that it could not process. */
const internalErrors = ["internal_error", "fatal_error", "HTTP 500"];

/** A resend must start within this time, because the outbox allows little more than one call before another replica takes over. */
const resendWithinMs = 1_500;

/** Resends only after a refusal, when nothing was shown. After other failures, callers look for the post before they retry. */
export function withBlockFallback(api: Api, { support, clock, log }: Fallback): Api {
  const tryNewer = async (...[method, args]: Parameters<Api["call"]>): ReturnType<Api["call"]> => {
    const [blocks, startedAt] = [listBlocks(args), clock.now()];
    try {
      return await api.call(method, args);
    } catch (error) {
      const failure = toFailure(error);
      if (failure.kind === "unknown" && internalErrors.includes(failure.message)) support.suspected(method, blocks);
      if (!isAboutBlocks(error)) throw error;
    }
    support.refused(method, blocks);
    logRefusal(log, method, blocks);
    // Unlike Slack's refusal, this is a failure that every caller retries.
    if (method.startsWith("chat.") && clock.now() - startedAt > resendWithinMs) throw new LateBlockRefusal();
    return api.call(method, withOlderBlocks(args)).catch((error: unknown) => {
      if (isAboutBlocks(error)) support.forget(method, blocks);
      throw error;
    });
  };
  return {
    call: (method, args) => {
      const blocks = listBlocks(args);
      if (!blocks.some(isNewerBlock)) return api.call(method, args);
      return support.avoids(method, blocks) ? api.call(method, withOlderBlocks(args)) : tryNewer(method, args);
    },
  };
}

class LateBlockRefusal extends Error {
  override readonly name = "RefusedLate";
}

/** A response_url documents no codes, so any refusal that is not about the URL itself gets a second try. */
export async function respondWithFallback(
  url: string,
  body: Arguments,
  { support, log }: Fallback,
): Promise<RespondOutcome> {
  const send = async (sent: Arguments) => {
    const response = await respondTo(url, sent, log);
    if (response.outcome === "taken") support.takenByUrl(listBlocks(sent));
    return response;
  };
  const blocks = listBlocks(body);
  if (!blocks.some(isNewerBlock)) return (await send(body)).outcome;
  if (support.avoids(responseUrl, blocks)) return (await send(withOlderBlocks(body))).outcome;
  const { outcome, why } = await send(body);
  if (internalErrors.includes(why)) support.suspected(responseUrl, blocks);
  if (outcome !== "refused" || why.endsWith("_url")) return outcome;
  const second = await send(withOlderBlocks(body));
  if (second.outcome === "taken") {
    support.refused(responseUrl, blocks);
    logRefusal(log, responseUrl, blocks);
  }
  return second.outcome;
}

function isAboutBlocks(error: unknown): boolean {
  const failure = toFailure(error);
  return failure.kind === "refused" && blockErrors.test(failure.code) && !failure.code.includes("blocked");
}

function logRefusal(log: Log, way: string, blocks: readonly KnownBlock[]): void {
  const types = [...new Set(blocks.filter(isNewerBlock).map(({ type }) => type))].join(", ");
  log.info("slack refused newer blocks: older ones are sent for an hour", { way, types });
}

interface WithBlocks {
  readonly blocks?: readonly KnownBlock[];
  readonly view?: { readonly type: "modal" | "home"; readonly blocks: readonly KnownBlock[] };
}

function listBlocks({ view, blocks = view?.blocks }: WithBlocks): readonly KnownBlock[] {
  return Array.isArray(blocks) ? blocks : [];
}

function withOlderBlocks(args: Arguments & WithBlocks): Arguments {
  const { view } = args;
  return view === undefined
    ? { ...args, blocks: olderBlocks(listBlocks(args), "message") }
    : { ...args, view: { ...view, blocks: olderBlocks(view.blocks, view.type) } };
}
