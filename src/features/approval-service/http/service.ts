// Serves the approval service's routes: `POST /approvals` and the paths below it. See
// docs/integrations/approval-service.md.

import type { Route, WebRequest, WebResponse } from "../../../core/http/route.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { Caller } from "../../../core/ports/statements.ts";
import { StoreUnavailable } from "../../../core/ports/store.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { storeUnavailableRefusal } from "../../../core/store-unavailable.ts";
import { keyPaths, type Purpose } from "../model/keys.ts";
import { approvalBodyLimits } from "../model/request-body.ts";
import { displayValue, refuseJson } from "../model/strict-json.ts";
import type { ApprovalService } from "../service.ts";
import { approvalStatusBody, jsonResponse, refusalResponse } from "./answers.ts";
import { authenticateCaller, callerRate, type KnownCaller, type Rate, unknownCallerResponse } from "./callers.ts";

export interface ServiceContext {
  readonly service: ApprovalService;
  /** The callers in the accepted configuration; empty while the service is off. */
  callers(): readonly KnownCaller[];
  jwks(purpose: Purpose): JsonObject;
  readonly clock: Pick<Clock, "now">;
}

const maxWaitSeconds = 30;

export function approvalRoutes(context: ServiceContext): readonly Route[] {
  const { service, callers, jwks, clock } = context;
  const requestRate = callerRate(clock, "requests", ({ requestsPerMinute }) => requestsPerMinute);
  const pollRate = callerRate(clock, "polls", ({ requestsPerMinute }) => 10 * requestsPerMinute);
  const tooLarge = refuseJson(
    `The body is larger than ${approvalBodyLimits.bodyBytes} bytes.`,
    "Send fewer parameters.",
  );
  const keys = (purpose: Purpose): Route => ({
    method: "GET",
    path: keyPaths[purpose],
    answer: () =>
      callers().length === 0
        ? serviceOffResponse()
        : jsonResponse(200, jwks(purpose), { "cache-control": "max-age=300" }),
  });
  return [
    keys("approval"),
    keys("refusal"),
    {
      method: "POST",
      path: "/approvals",
      maxBodyBytes: approvalBodyLimits.bodyBytes,
      tooLarge: refusalResponse(tooLarge, 413),
      ...forCaller(context, requestRate, async (caller, { body, headers }) => {
        const accepted = await service.take({ caller, body, key: headers.get("idempotency-key") });
        if (isRefusal(accepted)) return refusalResponse(accepted);
        const { request, isNew } = accepted;
        return jsonResponse(isNew ? 201 : 200, approvalStatusBody(request), { location: `/approvals/${request.id}` });
      }),
    },
    {
      method: "GET",
      path: "/approvals/:id",
      ...forCaller(context, pollRate, async (caller, { id = "", query, signal = AbortSignal.abort() }) => {
        const forMs = readWaitMs(query);
        return statusResponse(isRefusal(forMs) ? forMs : await service.get(caller, id, { forMs, signal }));
      }),
    },
    {
      method: "POST",
      path: "/approvals/:id/withdraw",
      ...forCaller(context, pollRate, async (caller, { id = "" }) =>
        statusResponse(await service.withdraw(caller, id)),
      ),
    },
  ];
}

function forCaller(
  { callers }: ServiceContext,
  rate: Rate,
  answer: (caller: Caller, request: WebRequest) => Promise<WebResponse>,
): Pick<Route, "refuses" | "answer"> {
  return {
    refuses(headers) {
      const all = callers();
      if (all.length === 0) return serviceOffResponse();
      const caller = authenticateCaller(all, headers);
      return caller === undefined ? unknownCallerResponse() : rate(caller);
    },
    async answer(request) {
      const caller = authenticateCaller(callers(), request.headers);
      try {
        return caller === undefined ? unknownCallerResponse() : await answer(caller, request);
      } catch (error) {
        if (error instanceof StoreUnavailable) return refusalResponse(storeUnavailableRefusal(error));
        throw error;
      }
    },
  };
}

const statusResponse = (request: Request | Refusal): WebResponse =>
  isRefusal(request) ? refusalResponse(request) : jsonResponse(200, approvalStatusBody(request));

function serviceOffResponse(): WebResponse {
  const hint = "The bot's admin can add “approval-service” to the configuration.";
  return refusalResponse(refuse("no-such-system", "The approval service is off.", hint));
}

function readWaitMs(query: URLSearchParams): number | Refusal {
  const typed = query.get("wait") ?? "0";
  if (/^\d{1,2}$/.test(typed) && Number(typed) <= maxWaitSeconds) return Number(typed) * 1_000;
  return refuseJson(`“wait” can't be “${displayValue(typed)}”.`, `Send whole seconds from 0 to ${maxWaitSeconds}.`);
}
