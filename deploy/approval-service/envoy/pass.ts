// Asks Countersign to approve a tool call. One signed statement allows one call; the next needs a new approval.
import { hash, randomUUID } from "node:crypto";
import canonicalize from "canonicalize";
import { createRemoteJWKSet, errors, jwtVerify } from "jose";

export interface Countersign {
  readonly url: string;
  readonly issuer: string;
  readonly caller: string;
  readonly token: string;
}

export interface ToolCall {
  /** `issuer#sub` of the access token. */
  readonly who: string;
  readonly tool: string;
  readonly parameters: object;
}

interface Answer {
  readonly id?: string;
  readonly state?: string;
  readonly says?: string;
  readonly statement?: string;
  readonly refusal?: { readonly message: string; readonly hint: string };
}

/** So long a denial is repeated instead of asking people again. */
const rememberMs = 3_600_000;

const digestOf = (value: object): string => `sha256:${hash("sha256", canonicalize(value) ?? "")}`;

/** The function answers null when the call may pass, and otherwise what the agent is told. */
export function passes({ url, issuer, caller, token }: Countersign): (call: ToolCall) => Promise<string | null> {
  const keys = createRemoteJWKSet(new URL(`${url}/approvals/jwks.json`));
  // A statement counts only for a key in here. A restart forgets them, so it asks again and never lets a call pass twice.
  const asked = new Map<string, { readonly key: string; until: number }>();

  async function ask({ who, tool, parameters }: ToolCall, key: string): Promise<Answer> {
    const response = await fetch(`${url}/approvals`, {
      method: "POST",
      redirect: "error",
      signal: AbortSignal.timeout(8_000),
      headers: { authorization: `Bearer ${token}`, "idempotency-key": key },
      body: JSON.stringify({ action: tool, title: "An agent's tool call", who, risk: "high", parameters }),
    });
    return (await response.json()) as Answer;
  }

  async function isValid(statement: string, call: ToolCall, key: string): Promise<boolean> {
    try {
      const expected = { issuer, audience: caller, typ: "countersign-approval+jwt", algorithms: ["EdDSA"] };
      const { payload } = await jwtVerify(statement, keys, expected);
      const isSame = payload.action === call.tool && payload.parameters_digest === digestOf(call.parameters);
      return isSame && payload.idempotency_key === key;
    } catch (error) {
      if (error instanceof errors.JWTExpired) return false;
      throw error;
    }
  }

  return async (call) => {
    for (const [name, { until }] of asked) if (until < Date.now()) asked.delete(name);
    const name = digestOf(call);
    const entry = asked.get(name) ?? { key: randomUUID(), until: Date.now() + rememberMs };
    asked.set(name, entry);
    const { id, state, says, statement = "", refusal } = await ask(call, entry.key);
    if (refusal !== undefined) return `${refusal.message} ${refusal.hint}`;
    if (state === "denied") return `Request ${id} was ${says}. Do not repeat this call.`;
    if (state === "pending") {
      entry.until = Date.now() + rememberMs;
      return `People must approve this call in Slack. Request ${id}: ${says}. Repeat the same call later.`;
    }
    const isApproved = state === "approved" && (await isValid(statement, call, entry.key));
    // Nothing is awaited from here on: of calls at the same time, only one takes the entry.
    const isFirst = asked.get(name) === entry && asked.delete(name);
    return isApproved && isFirst ? null : `Request ${id} is used up or over. Repeat the call to ask again.`;
  };
}
