// The approval service, put together: its callers with their tokens, its keys, its callbacks and its routes.

import { randomBytes } from "node:crypto";
import { pipelineSystem } from "../core/records/ci.ts";
import type { Config } from "../core/config/config.ts";
import { listAt, mapAt } from "../core/json/json.ts";
import type { Caller, Statements } from "../core/ports/statements.ts";
import { sectionIn } from "../core/config/settings.ts";
import type { Dispatch } from "./dispatch.ts";
import { approvalServiceOf } from "../features/approval-service/service.ts";
import { readLimited } from "../core/files/read-limited.ts";
import { call } from "../integrations/https/get.ts";
import type { KnownCaller } from "../features/approval-service/http/callers.ts";
import { approvalRoutes } from "../features/approval-service/http/service.ts";
import type { Route } from "../core/http/route.ts";
import { type StatementKeys, statementKeys } from "../features/approval-service/model/keys.ts";
import { serviceSection } from "../core/config/approval-service.ts";
import { requestsKey } from "../store/keys.ts";
import type { Base, Secrets } from "./base.ts";

const shortestToken = 16;

/** None where the service is off. Throws where a caller could not work, or could pass for another. */
export function callersOf(config: Config, secrets: Pick<Secrets, "named">): readonly KnownCaller[] {
  const callers = withTokens(config, secrets);
  const why = callers.map((caller) => whyUnfit(caller, callers, config)).find((one) => one !== null);
  if (why !== undefined) throw new Error(why);
  return callers;
}

/** A replica may lack the token of a caller that was accepted at another one. It still serves the other callers. */
export function fitCallersOf(config: Config, secrets: Pick<Secrets, "named">): readonly KnownCaller[] {
  const callers = withTokens(config, secrets);
  return callers.filter((caller) => whyUnfit(caller, callers, config) === null);
}

function withTokens({ file }: Config, { named }: Pick<Secrets, "named">): readonly KnownCaller[] {
  const callers = sectionIn(serviceSection, file)?.callers ?? [];
  return callers.map((caller) => ({ ...caller, token: named?.(caller.tokenEnv)?.trim() ?? "" }));
}

function whyUnfit(caller: KnownCaller, all: readonly KnownCaller[], { clusters }: Config): string | null {
  const { name, tokenEnv, token } = caller;
  if (token.length < shortestToken || !/^[\x21-\x7e]+$/.test(token))
    return `${tokenEnv} is ${token === "" ? "not set" : "unfit"}: the caller ${name} needs a token of ${shortestToken} or more ASCII characters without spaces`;
  const twin = all.find((one) => one.token === token && one.name !== name);
  if (twin !== undefined) return `${tokenEnv} and ${twin.tokenEnv} hold the same token: each caller needs its own`;
  const lost = caller.clusters.find((one) => !clusters.some((cluster) => cluster.name === one));
  return lost === undefined ? null : `The caller ${name} is about the cluster “${lost}”, which is not configured`;
}

/** The same, and their certificates can be read. */
export function checkedCallers(config: Config, secrets: Pick<Secrets, "named">): readonly KnownCaller[] {
  const callers = callersOf(config, secrets);
  for (const caller of callers) trustOf(caller);
  return callers;
}

/** From `requests.key`: every replica must have that one already, and the store refuses a start with another. */
const keysOf = ({ config }: Base): StatementKeys => statementKeys(requestsKey(config.dataDirectory, randomBytes));

export function openStatements(base: Base, { accountOf }: Pick<Statements, "accountOf">): Statements {
  return {
    ...{ accountOf, callBack, sign: keysOf(base).sign },
    settings: () => sectionIn(serviceSection, base.inForce().file),
    accountsOfGithub(login) {
      const all = listAt(base.inForce().file, pipelineSystem).flatMap((one) => Object.entries(mapAt(one, "people")));
      return [
        ...new Set(all.filter(([known]) => known.toLowerCase() === login.toLowerCase()).map(([, id]) => String(id))),
      ];
    },
  };
}

/** A missing token stops the start, and not the first call. */
export function serviceRoutes(base: Base, { handling }: Dispatch): readonly Route[] {
  const { inForce, secrets, clock } = base;
  const { statements } = handling.deps;
  if (statements === undefined) throw new Error("dispatch was opened without statements");
  checkedCallers(inForce(), secrets);
  const service = approvalServiceOf(handling, statements);
  return approvalRoutes({ service, clock, jwks: keysOf(base).jwks, callers: () => fitCallersOf(inForce(), secrets) });
}

const callBack: Statements["callBack"] = async (caller, { url, jws }, signal) => {
  const got = await call(new URL(url), {
    ...{ method: "POST", headers: { "content-type": "application/jwt" }, body: jws, signal },
    // Reminders share their hands with it, and nothing of the answer is read but its status.
    ...{ timeoutMs: 5_000, maxBytes: 1_024, keepsEnd: true },
    ...{ privateAddresses: caller.allowPrivateNetwork, ...trustOf(caller) },
  });
  if (got.kind !== "answer") return got.why;
  return got.status < 300 ? null : `it answered ${got.status}`;
};

function trustOf({ name, caFile }: Caller): { readonly ca?: string } {
  try {
    return caFile === undefined ? {} : { ca: readLimited(caFile).toString() };
  } catch (cause) {
    throw new Error(`${caFile}, the caFile of the caller ${name}, cannot be read`, { cause });
  }
}
