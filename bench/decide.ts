// Inserts a pending request, casts both votes, and times the second vote, which decides it.

import { makeDispatch } from "../src/app/dispatch.ts";
import type { Request } from "../src/core/records/request.ts";
import { voteToken } from "../src/dispatch/vote/vote-token.ts";
import { pending } from "./sample-request.ts";
import { accountOf, type BenchDispatch } from "./support/dispatch.ts";

const voters = ["U0BENCH01", "U0BENCH02"] as const;

/** Milliseconds; throws when the votes did not decide. */
export async function timeDecidingVote(benchDispatch: BenchDispatch, index: number): Promise<number> {
  const request = pending(index);
  await benchDispatch.store.transact((tx) => tx.requests.insert(request));
  const { surface } = makeDispatch(benchDispatch.deps, { credentialsIn: async () => [] });
  await castBy(surface, request, voters[0]);
  const startedAt = performance.now();
  await castBy(surface, request, voters[1]);
  const tookMs = performance.now() - startedAt;
  const decided = await benchDispatch.store.requests.get(request.id);
  if (decided?.state !== "approved") throw new Error(`the votes did not decide: ${decided?.state}`);
  return tookMs;
}

async function castBy(
  surface: ReturnType<typeof makeDispatch>["surface"],
  request: Request,
  userId: string,
): Promise<void> {
  const reply = await surface.vote({
    origin: {
      account: accountOf(userId),
      channelId: "C0APPROVE",
      threadTs: null,
      surface: "form",
      deliveryKey: `view:${request.id}:${userId}`,
    },
    request: request.id,
    version: request.version,
    choice: "approve",
    token: voteToken({ request, choice: "approve", userId }, Date.now()),
    reason: null,
  });
  if (reply.kind === "refusal") throw new Error(reply.refusal.message);
}
