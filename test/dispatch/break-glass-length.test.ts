// Tests that break-glass gives temporary access only up to the policy's limit, and none without a limit.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../src/core/records/request.ts";
import { checkBreakGlassDuration } from "../../src/dispatch/emergencies/break-glass.ts";
import { requestId } from "../store/samples.ts";

const hour = 3_600_000;
const grantRequest = (lengthMs: number | null): Pick<Request, "id" | "plan"> => {
  const plan = lengthMs === null ? {} : { access: { lengthMs } };
  return { id: requestId("1"), plan: plan as unknown as Request["plan"] };
};

for (const [lengthMs, maxForMs, says] of [
  [null, null, ""],
  [hour, hour, ""],
  [hour + 1_000, hour, "break-glass gives at most 1h"],
  [60_000, null, "break-glass can't give access"],
] as const)
  test(`access for ${lengthMs} ms where ${maxForMs} ms are allowed: ${says || "allowed"}`, () => {
    const refusal = checkBreakGlassDuration({ maxForMs }, grantRequest(lengthMs));
    if (says === "") assert.equal(refusal, null);
    else assert.ok(refusal?.message.includes(says), refusal?.message);
  });
