// Reads the approval service's callers from the configuration, and checks their tokens.

import { serviceSection } from "../../core/config/approval-service.ts";
import type { Config } from "../../core/config/config.ts";
import { readSection } from "../../core/config/settings.ts";
import { readLimited } from "../../core/files/read-limited.ts";
import type { Caller } from "../../core/ports/statements.ts";
import type { ServeContext } from "../../dispatch/feature.ts";
import type { KnownCaller } from "./http/callers.ts";

const minTokenLength = 16;

/** Returns no callers if the service is off. Throws if a caller is misconfigured, or shares its token with another. */
function loadCallers(config: Config, secrets: ServeContext["secrets"]): readonly KnownCaller[] {
  const callers = withTokens(config, secrets);
  const why = callers.map((caller) => checkCaller(caller, callers, config)).find((problem) => problem !== null);
  if (why !== undefined) throw new Error(why);
  return callers;
}

/** Skips misconfigured callers: a replica may lack the token of a caller that was accepted at another replica. */
export function loadUsableCallers(config: Config, secrets: ServeContext["secrets"]): readonly KnownCaller[] {
  const callers = withTokens(config, secrets);
  return callers.filter((caller) => checkCaller(caller, callers, config) === null);
}

function withTokens({ file }: Config, { named }: ServeContext["secrets"]): readonly KnownCaller[] {
  const callers = readSection(serviceSection, file)?.callers ?? [];
  return callers.map((caller) => ({ ...caller, token: named?.(caller.tokenEnv)?.trim() ?? "" }));
}

function checkCaller(caller: KnownCaller, all: readonly KnownCaller[], { clusters }: Config): string | null {
  const { name, tokenEnv, token } = caller;
  if (token.length < minTokenLength || !/^[\x21-\x7e]+$/.test(token))
    return `${tokenEnv} is ${token === "" ? "not set" : "unfit"}: the caller ${name} needs a token of ${minTokenLength} or more ASCII characters without spaces`;
  const duplicate = all.find((other) => other.token === token && other.name !== name);
  if (duplicate !== undefined)
    return `${tokenEnv} and ${duplicate.tokenEnv} hold the same token: each caller needs its own`;
  const unknownCluster = caller.clusters.find(
    (clusterName) => !clusters.some((cluster) => cluster.name === clusterName),
  );
  return unknownCluster === undefined
    ? null
    : `The caller ${name} is about the cluster “${unknownCluster}”, which is not configured`;
}

/** Like `loadCallers`, and also checks that their CA files can be read. */
export function loadCheckedCallers(config: Config, secrets: ServeContext["secrets"]): readonly KnownCaller[] {
  const callers = loadCallers(config, secrets);
  for (const caller of callers) tlsOptions(caller);
  return callers;
}

export function tlsOptions({ name, caFile }: Caller): { readonly ca?: string } {
  try {
    return caFile === undefined ? {} : { ca: readLimited(caFile).toString() };
  } catch (cause) {
    throw new Error(`${caFile}, the caFile of the caller ${name}, cannot be read`, { cause });
  }
}
