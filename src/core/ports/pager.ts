// The port to the webhook that calls approvers while Slack is down, such as the company's pager.

import type { RequestId } from "../ids.ts";
import type { CallReason } from "../records/paged.ts";

export interface Pager {
  /**
   * Sends fixed words and the link to the request's page. Returns null once the call is taken, and otherwise why not,
   * without the address or the secret. Never rejects. Each call may wake somebody, even one that got no answer.
   */
  call(request: RequestId, reason: CallReason, signal: AbortSignal): Promise<string | null>;
}
