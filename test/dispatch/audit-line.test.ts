// Tests how an audit record is formatted for the audit channel.
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRecord } from "../../src/audit/chain.ts";
import { asHumanId } from "../../src/core/ids.ts";
import { plainText } from "../../src/core/messages/plain-text.ts";
import type { AuditEvent } from "../../src/core/records/audit.ts";
import { auditLine } from "../../src/dispatch/render/audit-line.ts";
import { requestId, sampleEvent } from "../store/samples.ts";

const digest = `sha256:${"ab".repeat(32)}`;
const request = requestId("1");
const ben = {
  human: asHumanId("slack:T1/U2"),
  userId: "U2",
  name: "ben",
  teamId: "T1",
  subject: null,
  assurance: "directory",
} as const;

const until = Date.UTC(2026, 11, 20, 18, 30);
const cases: readonly { readonly event: Partial<AuditEvent>; readonly line: string }[] = [
  {
    event: { code: "vote.cast", actor: ben, request, details: { choice: "approve", reason: null } },
    line: "@U2 approved it. · vote.cast #7",
  },
  {
    event: {
      code: "request.created",
      actor: ben,
      request,
      details: { command: "rollback x", title: "Roll back x", policy: digest, reason: "it fails" },
    },
    line: "@U2 asked to roll back x (“it fails”), which needs no approval. r-0000001 · request.created #7",
  },
  {
    event: {
      code: "write.done",
      request,
      details: {
        index: 0,
        object: "dev:shop/x",
        state: "written",
        says: "Written as approved.",
        fence: 1,
        auditId: "a",
      },
    },
    line: "The bot changed dev:shop/x. · write.done #7",
  },
  {
    event: {
      code: "delegation.made",
      actor: ben,
      details: { from: "U2", to: "U3", groups: ["sre"], until, reason: "holiday" },
    },
    line: "@U2 lent sre to @U3 until 2026-12-20 18:30 UTC (“holiday”). · delegation.made #7",
  },
  {
    event: { code: "policy.loaded", details: { policy: digest, rules: 6 } },
    line: "Policy abababababab is in force. · policy.loaded #7",
  },
];

for (const { event, line } of cases)
  test(`the line of ${event.code} says what people look for`, () => {
    const [part] = auditLine(buildRecord(sampleEvent(event), { size: 7, hash: digest }, 0)).parts;
    assert.equal(part?.kind === "text" ? plainText(part.text) : "", line);
  });
