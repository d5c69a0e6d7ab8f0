// The verb with which callers of the approval service request a signed approval statement.
// It is in no list of typed commands, so only a caller's token can reach it.

import { draft } from "../../../changes/drafts/change.ts";
import { digestOfText } from "../../../core/json/digest.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import { approvalService, callerKey, statementVerb } from "../../../core/records/statement.ts";
import { type AnyAction, defineChange } from "../../../core/verbs/action.ts";
import { field, word } from "../../../core/verbs/params.ts";

/** The name under which the store finds a request by its caller and idempotency key. */
export const keyName = (caller: string, key: string): string => `${callerKey(caller)}/${digestOfText(key)}`;

const verb = defineChange({
  name: statementVerb,
  intent: "other",
  usableBy: [],
  stops: false,
  schema: 1,
  summary: "Sign that people approved a caller's action",
  examples: [],
  params: {
    caller: word({ usage: "CALLER", summary: "who calls, by its token" }),
    action: word({ usage: "ACTION", summary: "the name of what it wants to do" }),
    risk: word({ usage: "RISK", summary: "what it says of the risk" }),
    title: field("its title"),
    parameters: field("its parameters as JSON"),
    digest: field("its digest"),
    key: field("the idempotency key"),
    body: field("the digest of the whole body"),
    callback: field("where the statement is sent"),
  },
  needs: [],
  observe: async () => null,
  decide: (_facts, { caller, action, risk, title = "", parameters = "{}", digest = "", key = "" }, { person }) =>
    draft({
      title: `Caller ${caller} asks: “${title}”`,
      changes: [
        {
          kind: "effect",
          system: callerKey(caller),
          effect: statementVerb,
          on: action,
          before: null,
          // No statement waits for another one.
          turn: digestOfText(key),
          foundBy: keyName(caller, key),
          input: {
            caller,
            action,
            risk,
            title,
            digest,
            requester: person.account.userId,
            parameters: JSON.parse(parameters) as JsonObject,
          },
        },
      ],
      goals: [{ kind: "effect", change: 0 }],
      highlights: [
        `The caller ${caller} vouches for who requested this. Title, reason and parameters are its words. If you approve, the bot signs a statement and ${caller} acts.`,
      ],
      undo: { kind: "none", because: "a signed statement stays valid until it expires." },
      verifyWithinMs: 60_000,
    }),
});

export const statementAction: AnyAction = { ...(verb as unknown as AnyAction), system: approvalService };
