// Wires up the approval service: its callers and their tokens, signing keys, callbacks and routes.

import { randomBytes } from "node:crypto";
import { serviceSection } from "../core/config/approval-service.ts";
import { readSection } from "../core/config/settings.ts";
import { listAt, mapAt } from "../core/json/json.ts";
import type { Statements } from "../core/ports/statements.ts";
import { pipelineSystem } from "../core/records/ci.ts";
import { tlsOptions } from "../features/approval-service/callers.ts";
import { type StatementKeys, statementKeys } from "../features/approval-service/model/keys.ts";
import { call } from "../integrations/https/get.ts";
import { requestsKey } from "../store/keys.ts";
import type { AppContext } from "./base.ts";

/** Derived from `requests.key`, which all replicas share: the store refuses a start with a different key. */
const deriveStatementKeys = ({ config }: AppContext): StatementKeys =>
  statementKeys(requestsKey(config.dataDirectory, randomBytes));

export function openStatements(base: AppContext, { accountOf }: Pick<Statements, "accountOf">): Statements {
  const { sign, jwks } = deriveStatementKeys(base);
  return {
    accountOf,
    callBack,
    sign,
    jwks,
    settings: () => readSection(serviceSection, base.inForce().file),
    accountsOfGithub(login) {
      const people = listAt(base.inForce().file, pipelineSystem).flatMap((item) =>
        Object.entries(mapAt(item, "people")),
      );
      return [
        ...new Set(people.filter(([name]) => name.toLowerCase() === login.toLowerCase()).map(([, id]) => String(id))),
      ];
    },
  };
}

const callBack: Statements["callBack"] = async (caller, { url, jws }, signal) => {
  const result = await call(new URL(url), {
    method: "POST",
    headers: { "content-type": "application/jwt" },
    body: jws,
    signal,
    // Short, because callbacks share their workers with reminders. Only the response's status is read.
    timeoutMs: 5_000,
    maxBytes: 1_024,
    keepsEnd: true,
    privateAddresses: caller.allowPrivateNetwork,
    ...tlsOptions(caller),
  });
  if (result.kind !== "answer") return result.why;
  return result.status < 300 ? null : `it answered ${result.status}`;
};
