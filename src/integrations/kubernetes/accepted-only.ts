// Wraps the calls of a change, so that none reaches a cluster other than the accepted one.
import { batchByTurn } from "../../core/async/batch.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Http } from "./api.ts";
import type { Identity } from "./identity.ts";
import type { ApiRequest, NoAnswer } from "./request.ts";

/** After a longer wait, a halt or a freeze may have begun since the caller checked. */
const checkAgainAfterMs = 100;
const confirmedForMs = 1_000;

export interface IdentityGuard {
  /**
   * Checks the cluster's identity for the next write, before the read that guards it. A check between the two would
   * give the object time to change.
   */
  confirm(): Promise<Refusal | null>;
  wrap(http: Http): Http;
}

/**
 * Checks the cluster's identity before each write, because a gateway or a rotated token can lead to another cluster at
 * any time. Reads, dry runs and reviews use the last result.
 */
export function createIdentityGuard(identity: Identity, clock: Clock): IdentityGuard {
  // Each caller of `confirm` gets one write. Those who ask at the same time share the call to the cluster.
  const confirmed = { at: 0, writes: 0 };
  const refreshTogether = batchByTurn(async () => {
    const uid = await identity.refresh();
    confirmed.at = clock.now();
    confirmed.writes = 0;
    return uid;
  });
  const checkLastAnswer = async (): Promise<NoAnswer | null> => {
    const uid = await identity.uid();
    return isRefusal(uid) && uid.code !== "cluster-forbids" ? notSent(uid) : null;
  };
  const write = async <T>(send: (request: ApiRequest) => Promise<T>, request: ApiRequest): Promise<T | NoAnswer> => {
    const askedAt = clock.now();
    const isConfirmed = confirmed.writes > 0 && Math.abs(askedAt - confirmed.at) <= confirmedForMs;
    confirmed.writes = isConfirmed ? confirmed.writes - 1 : 0;
    const uid = await (isConfirmed ? identity.uid() : identity.refresh({ deadlineMs: request.deadlineMs / 2 }));
    if (isRefusal(uid)) return notSent(uid);
    const waitedMs = clock.now() - askedAt;
    if (waitedMs <= checkAgainAfterMs) return send(request);
    if ((await request.mayStillSend?.()) === false)
      return { kind: "no-answer", mayHaveLanded: false, message: "it was not sent" };
    return send({ ...request, deadlineMs: Math.max(request.deadlineMs - waitedMs, request.deadlineMs / 2) });
  };
  return {
    async confirm() {
      const uid = await refreshTogether("uid");
      if (isRefusal(uid)) return uid;
      confirmed.writes += 1;
      return null;
    },
    wrap: (http) => ({
      open: async (request) => (await checkLastAnswer()) ?? http.open(request),
      // A command in a pod may change anything, also as a GET.
      upgrade: (request) => write((checked) => http.upgrade(checked), request),
      send: async (request) =>
        isWrite(request)
          ? write((checked) => http.send(checked), request)
          : ((await checkLastAnswer()) ?? http.send(request)),
    }),
  };
}

function isWrite({ method, path, query }: ApiRequest): boolean {
  const isReview = /^\/apis\/(authorization|authentication)\.k8s\.io\//.test(path);
  return method !== "GET" && query?.dryRun !== "All" && !isReview;
}

const notSent = (refusal: Refusal): NoAnswer => ({
  kind: "no-answer",
  mayHaveLanded: false,
  message: refusal.message,
  refusal,
});
